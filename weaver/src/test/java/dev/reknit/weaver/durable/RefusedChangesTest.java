package dev.reknit.weaver.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.weaver.WeaveResult;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.track.TrackingDecisions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An object that cannot be saved is not changed either: the call throws an exception with the remedy. */
class RefusedChangesTest {
    private static final ClassIndex INDEX = ClassIndex.of(RefusedChangesTest.class.getClassLoader());

    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final Environment.Binding binding = environment.bind();

    @BeforeEach
    void open(@TempDir Path folder) {
        Stores.of(environment).bind("default", FolderStore.open(folder, FolderStoreSettings.DEFAULTS));
    }

    @AfterEach
    void close() {
        Stores.of(environment).close();
        binding.close();
    }

    /** Has every kind of method that may change state. */
    @Checkpointed
    public static class Ledger {
        private final Map<String, Long> balances = new HashMap<>();
        private long count;

        @Journaled
        public void book() {
            balances.merge("cash", 1L, Long::sum);
        }

        public void count() {
            for (int i = 0; i < 2; i++) {
                count += i;
            }
        }

        @Checkpointed
        public void own() {
            count++;
        }

        public long reading() {
            return count;
        }
    }

    /** One of its methods runs where the journal cannot record it. */
    @Checkpointed
    public static class Hasty {
        private long count;

        @Journaled
        @Timeout(value = 100, mode = TimeoutMode.ABANDON)
        public void book() {
            count++;
        }
    }

    private static Object made(WeaveResult weaveResult, Class<?> type) throws Exception {
        ClassLoader loader = new ClassLoader(type.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (!name.equals(type.getName())) {
                    return super.loadClass(name, resolve);
                }
                Class<?> known = findLoadedClass(name);
                byte[] woven = weaveResult.classFile();
                return known == null ? defineClass(name, woven, 0, woven.length) : known;
            }
        };
        return loader.loadClass(type.getName()).getConstructor().newInstance();
    }

    private static Object call(Object object, String method) throws Throwable {
        Method called = object.getClass().getMethod(method);
        try {
            return called.invoke(object);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    private static byte[] bytes(Class<?> type) {
        return INDEX.read(name(type));
    }

    private static String name(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    @Test
    void classLoadedUnwoven_cannotBeConstructed() {
        Weaver weaver = Weaver.standard().with(TrackingDecisions.ofAll(INDEX));
        weaver.letPass(name(Ledger.class));
        assertThatThrownBy(() -> made(weaver.weave(bytes(Ledger.class), INDEX), Ledger.class))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith(Ledger.class.getName() + " was not constructed")
                .hasMessageContaining("weave it at build time");
    }

    @Test
    void journaledMethodWithAConflictingPolicy_throws() throws Throwable {
        Weaver weaver = Weaver.standard().with(TrackingDecisions.ofAll(INDEX));
        WeaveResult weaveResult = weaver.weave(bytes(Hasty.class), INDEX);
        assertThat(weaveResult.report().problems()).isNotEmpty();
        Object hasty = made(weaveResult, Hasty.class);
        assertThatThrownBy(() -> call(hasty, "book"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith(
                        Hasty.class.getName() + ".book() was not called, since its changes would not be saved");
    }

    /** Like a main class, it is loaded before its nested classes. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            Account account = new Account();
            account.deposit(1);
            if (account.entries.isEmpty()) {
                throw new IllegalStateException("nothing was deposited");
            }
        }

        @Checkpointed
        static class Account {
            private final Map<String, Long> entries = new HashMap<>();

            @Journaled
            void deposit(long cents) {
                entries.merge("cash", cents, Long::sum);
            }
        }
    }

    @Test
    void nestedDurableClassOfTheClassWithMain_isWovenWithIt() {
        Weaver weaver = Weaver.standard().with(TrackingDecisions.ofAll(INDEX));

        WeaveResult program = weaver.weave(bytes(Program.class), INDEX);
        WeaveResult account = weaver.weave(bytes(Program.Account.class), INDEX);

        assertThat(program.report().problems()).isEmpty();
        assertThat(account.report().problems()).isEmpty();
        assertThat(account.report().durable()).isNotNull();
    }
}
