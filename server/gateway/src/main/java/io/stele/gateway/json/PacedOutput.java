package io.stele.gateway.json;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.stele.gateway.wire.JsonPrinter;
import io.stele.gateway.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Writes one call's JSON texts in order, a piece at a time and only while the channel is writable. Neither the printer
 * nor TLS then holds more than a piece for a slow client, and other connections get their turn between pieces.
 */
public final class PacedOutput {
    /** A text up to this length is one piece. */
    public static final int PIECE_LENGTH = 64 * 1024;

    private static final int PIECES_PER_TURN = 8;

    private final Channel channel;
    private final Runnable onTurn;
    private final ArrayDeque<Step> steps = new ArrayDeque<>();
    private boolean isWriting;
    private boolean isTurnDue;

    /** Writes a piece to the channel, without a flush. */
    public interface Framing {
        void write(ByteBuf piece, boolean isFirst, boolean isLast);
    }

    /** {@code write} returns true once the step is complete. */
    private record Step(BooleanSupplier write, Runnable release) {}

    /** {@code onTurn} must call {@link #resume}, as the owner also does when the channel becomes writable. */
    public PacedOutput(Channel channel, Runnable onTurn) {
        this.channel = channel;
        this.onTurn = onTurn;
    }

    /** Takes ownership of the text, which is not empty. */
    public void add(WireMessage text, Framing framing) {
        int length = text.length();
        BooleanSupplier write = () -> {
            boolean isFirst = text.length() == length;
            ByteBuf piece = text.take(PIECE_LENGTH);
            framing.write(piece, isFirst, text.length() == 0);
            return text.length() == 0;
        };
        steps.add(new Step(write, text::close));
        resume();
    }

    /** Writes what the printer can print from the bytes that it has, and takes ownership of those. */
    public void add(JsonPrinter printer, Framing framing) {
        BooleanSupplier write = () -> {
            if (printer.hasNext()) {
                boolean isFirst = !printer.hasBegun();
                ByteBuf piece = printer.next();
                framing.write(piece, isFirst, printer.isComplete());
            }
            return !printer.hasNext();
        };
        steps.add(new Step(write, printer::close));
        resume();
    }

    /** Runs the task once all texts have been written, unless the connection closes first. */
    public void then(Runnable task) {
        if (steps.isEmpty()) {
            task.run();
            return;
        }
        BooleanSupplier run = () -> {
            task.run();
            return true;
        };
        steps.add(new Step(run, () -> {}));
    }

    public boolean isReady() {
        return steps.isEmpty() && channel.isWritable();
    }

    public void resume() {
        if (isWriting || isTurnDue) {
            return;
        }
        isWriting = true;
        try {
            for (int count = 0; !steps.isEmpty() && channel.isWritable() && !isTurnDue; count++) {
                if (count == PIECES_PER_TURN) {
                    isTurnDue = true;
                    var unused = channel.eventLoop().schedule(this::takeTurn, 0, TimeUnit.NANOSECONDS);
                } else {
                    writeNext();
                }
            }
        } catch (RuntimeException | Error e) { // the client must not take a part for the whole
            clear();
            var unused = channel.close();
            throw e;
        } finally {
            isWriting = false;
        }
    }

    private void writeNext() {
        Step step = steps.peek();
        if (step.write.getAsBoolean()) {
            steps.poll();
        }
        channel.flush();
    }

    private void takeTurn() {
        isTurnDue = false;
        onTurn.run();
    }

    /** The connection has closed. */
    public void clear() {
        while (!steps.isEmpty()) {
            steps.poll().release.run();
        }
    }
}
