package dev.reknit.runtime.encoding.types;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.FormerNames;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.event.Listener;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamField;
import java.io.OptionalDataException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A class's own serialization methods must behave on Reknit's recorded forms as they do on the JDK's streams.
 *
 * <p>The versions of a class have names of equal length, so that one name can replace the other in a JDK stream.
 */
@SuppressWarnings({"serial", "unused"})
class SerializedFormsTest {
    static class Listed implements Serializable {
        private static final ObjectStreamField[] serialPersistentFields = {new ObjectStreamField("count", int.class)};

        transient int count = 5;
        transient int cache = 6;

        @Override
        public String toString() {
            return count + " " + cache;
        }
    }

    static class Omitting implements Serializable {
        private static final ObjectStreamField[] serialPersistentFields = {};

        String omitted = "kept";
    }

    static class Lines implements Serializable {
        transient String text = "one two null";

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.writeBytes("one\r\ntwo\n");
        }

        @SuppressWarnings("deprecation")
        private void readObject(ObjectInputStream in) throws IOException {
            text = in.readLine() + " " + in.readLine() + " " + in.readLine();
        }

        @Override
        public String toString() {
            return text;
        }
    }

    static class Original implements Serializable {
        private static final long serialVersionUID = 1;

        int count = 7;

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
            out.writeShort(1);
        }
    }

    abstract static class Shown {
        transient String text = "";

        @Override
        public String toString() {
            return text;
        }
    }

    static class Appended extends Shown implements Serializable {
        private static final long serialVersionUID = 1;

        int count;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            for (int i = 0; i < 2; i++) {
                try {
                    text += in.readObject();
                } catch (OptionalDataException end) {
                    text += "[" + end.eof + " " + in.skipBytes(end.length) + "]";
                }
            }
        }
    }

    static class Required implements Serializable {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            Object required = in.readObject();
        }
    }

    static class Widening extends Shown implements Serializable {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            ObjectInputStream.GetField fields = in.readFields();
            text = fields.get("count", -1L) + " " + fields.get("count", -1d) + " " + fields.get("added", -1L);
        }
    }

    static class Rounding implements Serializable {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            float rounded = in.readFields().get("count", -1f);
        }
    }

    static class Retyping implements Serializable {
        String count = "";
    }

    static class Dropping implements Serializable {
        int stock;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            stock = in.readFields().get("stock", 0);
        }
    }

    static class Renaming implements Serializable {
        @FormerNames("count")
        int stock;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            stock = in.readFields().get("stock", 0);
        }
    }

    static class Ignoring implements Serializable {
        int count;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            ObjectInputStream.GetField ignored = in.readFields();
        }
    }

    static class PrivateBase extends Shown implements Serializable {
        private void readObjectNoData() {
            text += "private";
        }
    }

    static class PublicBase extends PrivateBase {
        public void readObjectNoData() {
            text += "public";
        }
    }

    static class Extended extends PublicBase {
        private static final long serialVersionUID = 1;

        int count;
    }

    @Test
    void transientField_isSavedIfListed() throws Exception {
        assertLikeJdk(new Listed(), Listed.class, "5 0");
    }

    @Test
    void fieldThatTheListOmits_isStillSaved() throws Exception {
        assertThat(recover(new Omitting(), Omitting.class).omitted).isEqualTo("kept");
    }

    @Test
    void lines_areRead() throws Exception {
        assertLikeJdk(new Lines(), Lines.class, "one two null");
    }

    @Test
    void missingObject_isOptionalData() throws Exception {
        assertLikeJdk(new Original(), Appended.class, "[false 2][true 0]");
        assertThatThrownBy(() -> recover(new Original(), Required.class))
                .hasMessageEndingWith("$Required has no more objects");
    }

    @Test
    void readObjectNoData_isCalledOnlyIfPrivate() throws Exception {
        assertLikeJdk(new Original(), Extended.class, "private");
    }

    @Test
    void primitiveOfAnotherType_isWidenedExactlyOrRejected() throws Exception {
        assertThat(recover(new Original(), Widening.class)).hasToString("7 7.0 -1");
        assertThatThrownBy(() -> recover(new Original(), Rounding.class))
                .hasMessageContaining("$Rounding.count has the type float now");
    }

    @Test
    void valueOfAnotherType_namesTheField() {
        assertThatThrownBy(() -> recover(new Original(), Retyping.class))
                .isInstanceOf(StateReadException.class)
                .hasMessageContaining(
                        "$Retyping.count has the type java.lang.String now, but its saved value is a java.lang.Integer");
    }

    @Test
    void unreadField_isReported_unlessRenamedOrStillDeclared() throws Exception {
        List<String> events = new ArrayList<>();
        Listener listener = event -> events.add(event.toString());
        Environment.current().add(listener);
        try {
            assertThat(recover(new Original(), Dropping.class).stock).isZero();
            assertThat(recover(new Original(), Renaming.class).stock).isEqualTo(7);
            assertThat(recover(new Original(), Ignoring.class).count).isZero();
        } finally {
            Environment.current().remove(listener);
        }

        assertThat(events).singleElement().asString().contains("RECOVERY_FORM_FIELD_DROPPED", "$Dropping", "count");
    }

    private static void assertLikeJdk(Object saved, Class<?> current, String expected) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(saved);
        }
        String renamed = bytes.toString(ISO_8859_1).replace(saved.getClass().getName(), current.getName());
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(renamed.getBytes(ISO_8859_1)))) {
            assertThat(in.readObject()).as("JDK").hasToString(expected);
        }
        assertThat(recover(saved, current)).hasToString(expected);
    }

    private static <T> T recover(Object saved, Class<T> current) throws IOException, ClassNotFoundException {
        List<Object> form = FormWriter.write(saved, null);
        StateTypes types = StateTypes.of(current.getClassLoader(), List.of());
        return current.cast(new FormReader(current, types, (String) form.get(0), form.listIterator(1)).read(null));
    }
}
