package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import net.bytebuddy.implementation.MethodDelegation;
import net.bytebuddy.implementation.bind.annotation.SuperCall;
import net.bytebuddy.matcher.ElementMatchers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A subclass that a container generates is durable like its superclass, but a proxy must not take the identity of the
 * real object. The names of the generated classes imitate those of an intercepted bean, a client proxy, and a subclass
 * that was written by hand and not woven.
 */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
class MadeTest {
    private static final Class<? extends Account> INTERCEPTED = subclass("com.acme.Account$$Intercepted$$0");
    private static final Class<? extends Account> CLIENT_PROXY = subclass("com.acme.Account_ClientProxy");
    private static final Class<? extends Account> WRITTEN = subclass("com.acme.WrittenAccount");
    private static final ThreadLocal<AtomicInteger> CALLS = ThreadLocal.withInitial(AtomicInteger::new);

    @TempDir
    private Path folder;

    /** Intercepts {@link Account#deposit}. */
    public static final class Interceptor {
        private Interceptor() {}

        public static long deposit(@SuperCall Callable<Long> call) throws Exception {
            CALLS.get().incrementAndGet();
            return call.call();
        }
    }

    private static Class<? extends Account> subclass(String name) {
        return new ByteBuddy()
                .subclass(Account.class)
                .name(name)
                .method(ElementMatchers.named("deposit"))
                .intercept(MethodDelegation.to(Interceptor.class))
                .make()
                .load(MadeTest.class.getClassLoader(), ClassLoadingStrategy.Default.WRAPPER)
                .getLoaded();
    }

    private static Account make(Class<? extends Account> type, long number) {
        try {
            return type.getConstructor(long.class).newInstance(number);
        } catch (ReflectiveOperationException failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void interceptedBean_isDurableLikeItsSuperclass() {
        Run run = Run.in(folder);
        Account bean = make(INTERCEPTED, 1);
        assertThat(bean.deposit(5)).isEqualTo(5);
        Checkpoints.checkpoint(bean);
        bean.deposit(6);
        bean.reset();
        bean.deposit(1);
        run.end(End.KILLED);
        Run second = Run.in(folder);
        CALLS.remove();
        Account again = make(INTERCEPTED, 1);
        assertThat(again.cents()).isEqualTo(8);
        assertThat(CALLS.get())
                .as("calls that are run again pass no interceptor")
                .hasValue(0);
        again.deposit(1);
        Checkpoints.checkpoint(again);
        assertThat(second.events(CheckpointEvent.Written.class)).hasSize(1);
        second.end(End.KILLED);
        try (Run third = Run.in(folder)) {
            Account plain = new Account(1);
            assertThat(plain.cents()).isEqualTo(9);
            assertThat(third.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }

    @Test
    void clientProxy_claimsNoIdentity() {
        try (Run run = Run.in(folder)) {
            make(CLIENT_PROXY, 1);
            assertThat(new Account(1).deposit(1)).isEqualTo(1);
            assertThat(run.events(CheckpointEvent.Impossible.class)).isEmpty();
        }
    }

    @Test
    void unusedContainerObject_yieldsItsIdentity() {
        try (Run run = Run.in(folder)) {
            Account standIn = make(INTERCEPTED, 1);
            Account account = new Account(1);
            assertThat(account.deposit(1)).isEqualTo(1);
            assertThatThrownBy(() -> standIn.deposit(1))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining(
                            "a container generated its class, and another object that was constructed since is "
                                    + Account.class.getName() + " \"1\" now. Use that object");
            assertThat(account.cents()).isEqualTo(1);
        }
    }

    @Test
    void usedContainerObject_keepsItsIdentity() {
        try (Run run = Run.in(folder)) {
            Account bean = make(INTERCEPTED, 1);
            bean.deposit(1);
            assertThatThrownBy(() -> new Account(1))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageStartingWith("There is an object " + Account.class.getName() + " \"1\" in store");
            assertThat(bean.deposit(1)).isEqualTo(2);
        }
    }

    @Test
    void containerObject_cannotClaimAnIdentityInUse_andIsReported() {
        try (Run run = Run.in(folder)) {
            Account account = new Account(1);
            Account standIn = make(INTERCEPTED, 1);
            make(INTERCEPTED, 1);
            assertThat(standIn.deposit(5)).isEqualTo(5);
            assertThat(account.cents()).isZero();
            assertThat(run.events(CheckpointEvent.Impossible.class))
                    .containsExactly(new CheckpointEvent.Impossible(
                            INTERCEPTED,
                            "is generated by a container, and there is another object " + Account.class.getName()
                                    + " \"1\" already. If this one should be durable, and is not a proxy of the other, give it"
                                    + " another @Key"));
        }
    }

    /** Mocking libraries create spies in this way. */
    private static Account copy(Account original) throws Exception {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        Constructor<?> none =
                (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                        .invoke(
                                factory.getMethod("getReflectionFactory").invoke(null),
                                Account.class,
                                Object.class.getConstructor());
        Account copy = (Account) none.newInstance();
        for (Field each : Account.class.getDeclaredFields()) {
            if (!Modifier.isStatic(each.getModifiers())) {
                each.setAccessible(true);
                each.set(copy, each.get(original));
            }
        }
        return copy;
    }

    @Test
    void copyCreatedWithoutAConstructor_isNotDurable_andIsReported() throws Exception {
        Run run = Run.in(folder);
        Account account = new Account(1);
        account.deposit(1);
        Account copy = copy(account);
        assertThat(copy.deposit(5)).isEqualTo(6);
        copy.deposit(5);
        assertThat(account.cents()).isEqualTo(1);
        assertThat(run.events(CheckpointEvent.Impossible.class))
                .containsExactly(new CheckpointEvent.Impossible(
                        Account.class,
                        "has an object that is a copy of " + Account.class.getName()
                                + " \"1\", created without a constructor, such as a test spy; use the object itself, or"
                                + " construct another"));
        run.end(End.KILLED);
        try (Run next = Run.in(folder)) {
            assertThat(new Account(1).cents()).isEqualTo(1);
            assertThat(next.events(CheckpointEvent.Impossible.class)).isEmpty();
        }
    }

    @Test
    void unwovenSubclass_staysUnchanged_andIsReported() {
        try (Run run = Run.in(folder)) {
            Account first = make(WRITTEN, 1);
            assertThatThrownBy(() -> first.deposit(5))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageFindingMatch("include it in weaving|weave it at build time|annotate this method, too");
            assertThat(first.cents()).isZero();
            make(WRITTEN, 1);
            assertThat(run.events(CheckpointEvent.Impossible.class))
                    .containsExactly(
                            new CheckpointEvent.Impossible(
                                    WRITTEN,
                                    "extends " + Account.class.getName()
                                            + " and is not woven itself, so its fields cannot be saved; include it in weaving"));
        }
    }
}
