package io.stele.client;

import java.util.List;

/** Whether a transaction's conditions held, and one result per operation of the branch that ran. */
public record TxnResult(Header header, boolean succeeded, List<OpResult> results) implements OpResult {}
