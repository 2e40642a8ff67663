package io.stele.client;

import java.util.List;

/**
 * Whether a transaction's conditions held, and one result per operation of the branch that ran. The methods that take
 * the index of an operation in that branch throw {@link IllegalArgumentException} if it is of another kind.
 */
public record TxnResult(Header header, boolean succeeded, List<OpResult> results) implements OpResult {
    /** The result of the operation at this index in the branch that ran, which must be a get. */
    public GetResult get(int index) {
        return at(index, GetResult.class);
    }

    /** The result of the operation at this index in the branch that ran, which must be a put. */
    public PutResult put(int index) {
        return at(index, PutResult.class);
    }

    /** The result of the operation at this index in the branch that ran, which must be a delete. */
    public DeleteResult delete(int index) {
        return at(index, DeleteResult.class);
    }

    /** The result of the operation at this index in the branch that ran, which must be a nested transaction. */
    public TxnResult txn(int index) {
        return at(index, TxnResult.class);
    }

    /** Returns the results of one kind, such as {@code GetResult.class}, in their order. */
    public <R extends OpResult> List<R> resultsOf(Class<R> kind) {
        return results.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private <R extends OpResult> R at(int index, Class<R> kind) {
        OpResult result = results.get(index);
        if (!kind.isInstance(result)) {
            throw new IllegalArgumentException(
                    "operation " + index + " of the branch \"" + (succeeded ? "then" : "otherwise") + "\" has a "
                            + result.getClass().getSimpleName() + ", not a " + kind.getSimpleName());
        }
        return kind.cast(result);
    }
}
