/**
 * Budgets that retries and hedges share, so that extra attempts do not overload a slow or failing server. Start reading
 * at {@link dev.reknit.runtime.budget.Budget}.
 */
@NullMarked
package dev.reknit.runtime.budget;

import org.jspecify.annotations.NullMarked;
