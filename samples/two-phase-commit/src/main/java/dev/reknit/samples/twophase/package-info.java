/**
 * A durable object, two databases and a message broker that commit together under Narayana. Start reading at
 * {@link dev.reknit.samples.twophase.Shop}; {@link dev.reknit.samples.twophase.Resources} has the setup.
 */
@NullMarked
package dev.reknit.samples.twophase;

import org.jspecify.annotations.NullMarked;
