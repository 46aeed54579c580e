package dev.reknit.workflow.internal;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * An ended run with its records and messages, and its stored form. That is a sequence of fields: a number is
 * decimal and ends with a space, and a string follows its length. A payload has one character for each byte.
 *
 * @param page the key of the page that lists the run
 * @hidden Internal; not part of the API.
 */
public record ArchivedRun(StoredRun run, String page, List<StoredRecord> history, List<Message> messages) {
    private static final int CANCELLED = 1;
    private static final int HAS_TENANT = 2;

    /** A run in a page, with the time of its latest record, and whether it has unread messages. */
    record Line(StoredRun run, long changed, boolean hasUnread) {
        static String encode(List<Line> page) {
            StringBuilder to = new StringBuilder();
            page.forEach(each -> put(put(to, each.run), each.changed, each.hasUnread ? 1 : 0));
            return to.toString();
        }

        static List<Line> decode(String page) {
            List<Line> lines = new ArrayList<>();
            for (Fields from = new Fields(page); from.hasMore(); ) {
                lines.add(new Line(from.run(), from.number(), from.number() != 0));
            }
            return lines;
        }
    }

    /** Returns the run with its latest record. */
    public RunStore.Row row() {
        return new RunStore.Row(run, history.isEmpty() ? null : history.getLast(), "", null);
    }

    /** Returns the messages of the application that the run has not received. */
    public List<Message> unread() {
        return UnreadMessages.among(messages, history);
    }

    String encode() {
        StringBuilder to = put(put(new StringBuilder(), run), page, history.size());
        for (StoredRecord each : history) {
            put(to, each.index(), each.position(), each.kind().name(), each.name(), each.time(), each.attempt());
            put(to, each.error(), each.payload());
        }
        for (Message each : messages) {
            put(to, each.id(), each.topic(), each.sent(), each.expires(), each.payload());
        }
        return to.toString();
    }

    static ArchivedRun decode(String value) {
        Fields from = new Fields(value);
        ArchivedRun decoded = new ArchivedRun(from.run(), from.text(), new ArrayList<>(), new ArrayList<>());
        for (int left = from.integer(); left > 0; left--) {
            decoded.history.add(from.record());
        }
        while (from.hasMore()) {
            decoded.messages.add(from.message(decoded.run));
        }
        return decoded;
    }

    private static StringBuilder put(StringBuilder to, StoredRun run) {
        put(to, run.name(), run.key(), run.id(), run.version(), run.state().name(), run.created(), run.due());
        int flags = (run.cancelled() ? CANCELLED : 0) | (run.tenant().isEmpty() ? 0 : HAS_TENANT);
        put(to, run.keep(), run.epoch(), run.claims(), flags, run.reason());
        return run.tenant().isEmpty() ? to : put(to, run.tenant());
    }

    private static StringBuilder put(StringBuilder to, Object... fields) {
        for (Object each : fields) {
            if (each instanceof Number number) {
                to.append(number.longValue()).append(' ');
            } else if (each instanceof UUID id) {
                put(to, id.getMostSignificantBits(), id.getLeastSignificantBits());
            } else {
                String text =
                        each instanceof byte[] bytes ? new String(bytes, StandardCharsets.ISO_8859_1) : (String) each;
                to.append(text.length()).append(' ').append(text);
            }
        }
        return to;
    }

    /** Reads the fields of a value in turn. */
    private static final class Fields {
        private final String value;
        private int next;

        Fields(String value) {
            this.value = value;
        }

        boolean hasMore() {
            return next < value.length();
        }

        StoredRun run() {
            int flags;
            return new StoredRun(
                    text(),
                    text(),
                    id(),
                    integer(),
                    RunState.valueOf(text()),
                    number(),
                    number(),
                    number(),
                    number(),
                    integer(),
                    ((flags = integer()) & CANCELLED) != 0,
                    text(),
                    (flags & HAS_TENANT) != 0 ? text() : "");
        }

        StoredRecord record() {
            return new StoredRecord(
                    integer(),
                    integer(),
                    StoredRecord.Kind.valueOf(text()),
                    text(),
                    number(),
                    integer(),
                    text(),
                    bytes());
        }

        Message message(StoredRun to) {
            return new Message(id(), to.name(), to.key(), text(), number(), number(), bytes());
        }

        long number() {
            int start = next;
            next = value.indexOf(' ', start) + 1;
            return Long.parseLong(value, start, next - 1, /* radix= */ 10);
        }

        int integer() {
            return (int) number();
        }

        String text() {
            int length = integer();
            next += length;
            return value.substring(next - length, next);
        }

        private UUID id() {
            return new UUID(number(), number());
        }

        private byte[] bytes() {
            return text().getBytes(StandardCharsets.ISO_8859_1);
        }
    }
}
