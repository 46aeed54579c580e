package dev.reknit.workflow;

import dev.reknit.runtime.encoding.StateCodec;
import java.util.List;

/** A value that is saved by a codec, like one of a library. */
public final class Iban {
    private final String text;

    Iban(String text) {
        this.text = text;
    }

    /** Found by the service loader. */
    public static final class Codec implements StateCodec<Iban> {
        @Override
        public Class<Iban> type() {
            return Iban.class;
        }

        @Override
        public String name() {
            return "iban";
        }

        @Override
        public int version() {
            return 1;
        }

        @Override
        public List<Object> parts(Iban value) {
            return List.of(value.text);
        }

        @Override
        public Iban value(List<Object> parts, int version) {
            return new Iban((String) parts.get(0));
        }
    }
}
