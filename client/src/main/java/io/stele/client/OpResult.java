package io.stele.client;

/** The result of one operation of a transaction. */
public sealed interface OpResult permits PutResult, GetResult, DeleteResult, TxnResult {
    /** Names the member that replied, and the store's revision at that time. */
    Header header();
}
