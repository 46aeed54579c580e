/**
 * The settings of a member, and its TLS credentials.
 * Start reading at {@link dev.reknit.cluster.internal.config.ClusterSettings}.
 */
@NullMarked
package dev.reknit.cluster.internal.config;

import org.jspecify.annotations.NullMarked;
