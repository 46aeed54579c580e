/** Local servers that speak the protocols of two providers. Start reading at {@link StandIn}. */
@NullMarked
package dev.reknit.samples.assistant.standin;

import org.jspecify.annotations.NullMarked;
