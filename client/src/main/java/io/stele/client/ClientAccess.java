package io.stele.client;

import io.stele.client.SteleException.Reason;
import io.stele.client.internal.OwnWrites;
import io.stele.client.internal.RecipeAccess;
import io.stele.client.internal.Scheduler;
import io.stele.client.internal.request.CallbackQueue;
import io.stele.client.internal.request.WriteTracker;
import io.stele.client.internal.value.DeleteFields;
import io.stele.client.internal.value.GetFields;
import io.stele.client.internal.value.Values;
import io.stele.client.internal.value.WatchFields;
import io.stele.protocol.codec.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/** Lets the recipes and the internal packages use members of this package that are not public. */
final class ClientAccess implements RecipeAccess, Values.Access {
    @Override
    public Scheduler scheduler(Object view) {
        return ((ClientView) view).lease().core().scheduler();
    }

    @Override
    public void beforeClose(Object view, Runnable stop, CompletableFuture<?> finished) {
        ((ClientView) view).lease().core().releases.add(stop, finished);
    }

    @Override
    public OwnWrites trackWrites(Object view, Object prefix, LongPredicate mayHaveLease) {
        ClientView client = (ClientView) view;
        return WriteTracker.open(client.lease().core(), client.kv().prefix(), (Bytes) prefix, mayHaveLease);
    }

    @Override
    public void report(Object view, Object condition, String name, BooleanSupplier holds, CompletableFuture<?> ended) {
        ClientView client = (ClientView) view;
        for (RecipeListener listener : client.lease().core().settings.recipeListeners) {
            CallbackQueue.runLogged(() -> {
                String fullName = client.kv().prefix().utf8() + name;
                Runnable onEnded = listener.onStarted((RecipeListener.Condition) condition, fullName, holds);
                var unused = ended.whenComplete((done, failure) -> CallbackQueue.runLogged(onEnded));
            });
        }
    }

    @Override
    public boolean inListenerThread(Object watch) {
        return ((Watch) watch).open.inListenerThread();
    }

    @Override
    public boolean mayUnderstateProgress(Object watch) {
        return ((Watch) watch).open.isOnEtcd;
    }

    @Override
    public byte[] array(Bytes bytes) {
        return bytes.array();
    }

    @Override
    public Bytes wrap(byte[] array) {
        return Bytes.wrap(array);
    }

    @Override
    public GetFields fields(GetOptions options) {
        return options.fields;
    }

    @Override
    public DeleteFields fields(DeleteOptions options) {
        return options.fields;
    }

    @Override
    public WatchFields fields(WatchOptions options) {
        return options.fields;
    }

    @Override
    public Reason reasonOfServerError(String text) {
        return Reason.ofServerError(text);
    }

    @Override
    public SteleException failure(ErrorCode code, Reason reason, Outcome outcome, String message) {
        return SteleException.of(code, reason, outcome, message);
    }

    @Override
    public ResultCompactedException resultCompacted(Outcome outcome, boolean succeeded, long revision) {
        return new ResultCompactedException(outcome, succeeded, revision);
    }

    @Override
    public CodecException codecFailure(String message, Throwable cause) {
        return new CodecException(message, cause);
    }
}
