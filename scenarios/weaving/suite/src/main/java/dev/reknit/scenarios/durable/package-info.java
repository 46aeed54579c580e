/**
 * Objects that outlive the process. Each class covers one kind of data that can be saved or journaled. Start reading at
 * {@link dev.reknit.scenarios.durable.Orders}.
 */
@NullMarked
package dev.reknit.scenarios.durable;

import org.jspecify.annotations.NullMarked;
