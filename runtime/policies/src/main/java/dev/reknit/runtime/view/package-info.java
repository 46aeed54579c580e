/**
 * Snapshots of the runtime's state, as records: plans, breakers, bulkheads, rate limits, pools and stores. Beans, the
 * command line and endpoints all show these. Start reading at {@link dev.reknit.runtime.view.ProgramView}.
 */
@NullMarked
package dev.reknit.runtime.view;

import org.jspecify.annotations.NullMarked;
