/** Transactions: their comparisons, their ranges, and the estimate of their cost. Start at {@code Txn}. */
package io.stele.machine.txn;
