package io.stele.client;

/** The result of one operation of a transaction. */
public sealed interface OpResult permits PutResult, GetResult, DeleteResult, TxnResult {
    Header header();
}
