package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Service;

/** Data that resembles an injected bean is saved, or fails the start. */
class InjectedDataTest {
    @TempDir
    Path folder;

    interface Counting {
        int next();
    }

    static class Sequence implements IntSupplier {
        private int last;

        @Override
        public int getAsInt() {
            return ++last;
        }
    }

    @Checkpointed(recoverFinals = true)
    static class WithFunction implements Counting {
        private final IntSupplier numbers;

        WithFunction(IntSupplier numbers) {
            this.numbers = numbers;
        }

        @Override
        @Journaled
        public int next() {
            return numbers.getAsInt();
        }
    }

    @Checkpointed
    static class Plain implements Counting {
        private final Sequence numbers;

        Plain(Sequence numbers) {
            this.numbers = numbers;
        }

        @Override
        @Journaled
        public int next() {
            return numbers.getAsInt();
        }
    }

    @Service
    @Checkpointed
    static class WithProvider implements Counting {
        private final Sequence numbers;

        WithProvider(ObjectProvider<Sequence> provider) {
            numbers = provider.getObject();
        }

        @Override
        @Journaled
        public int next() {
            return numbers.getAsInt();
        }
    }

    @Service
    @Checkpointed
    static class Component {
        private final Sequence numbers;
        private int count;

        @Autowired
        private Optional<Peer> peer;

        Component(Sequence numbers) {
            this.numbers = numbers;
        }
    }

    static class Peer {
        @Autowired
        Component component;
    }

    @Service
    @Checkpointed
    static class WithList {
        private final List<Sequence> numbers;
        private int count;

        WithList(List<Sequence> numbers) {
            this.numbers = numbers;
        }
    }

    static class Exposing {
        @Bean
        Sequence numbers(Plain plain) {
            return plain.numbers;
        }
    }

    @Test
    void statefulFunction_isSaved() {
        assertCounts(application().withBean(WithFunction.class, () -> new WithFunction(new Sequence())), 1, 2);
    }

    @Test
    void ownPartIsExposedAsABean_isSaved() {
        assertCounts(withOwnPart().withUserConfiguration(Exposing.class), 1, 2, 3);
    }

    @Test
    void storeHasTheDataOfABean_itRemainsState() {
        assertCounts(withOwnPart(), 1);
        assertCounts(application().withBean(Sequence.class).withBean(Plain.class), 2, 3);
    }

    @Test
    void prototypeFromAProvider_isSaved() {
        assertCounts(withPrototype().withBean(WithProvider.class), 1, 2);
    }

    @Test
    void injectedFieldHoldsNoSingleton_startFails() {
        for (ApplicationContextRunner each : List.of(
                withPrototype().withBean(Component.class),
                application().withBean(Component.class, () -> new Component(new Sequence())),
                withPrototype().withBean(WithList.class),
                application().withBean(WithList.class))) {
            each.run(context ->
                    assertThat(context).getFailure().hasMessageContainingAll(".numbers", "Sequence", "@Ephemeral"));
        }
    }

    @Test
    void registeredSingletonAndEarlyReference_areBeans() {
        application()
                .withAllowCircularReferences(true)
                .withInitializer(context -> context.getBeanFactory().registerSingleton("numbers", new Sequence()))
                .withBean(Peer.class)
                .withBean(Component.class)
                .withBean(WithList.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static void assertCounts(ApplicationContextRunner application, int... perStart) {
        for (int each : perStart) {
            application.run(context ->
                    assertThat(context.getBean(Counting.class).next()).isEqualTo(each));
        }
    }

    private ApplicationContextRunner withOwnPart() {
        return application().withBean(Plain.class, () -> new Plain(new Sequence()));
    }

    private ApplicationContextRunner withPrototype() {
        return application().withBean(Sequence.class, Sequence::new, definition -> definition.setScope("prototype"));
    }

    private ApplicationContextRunner application() {
        return new ApplicationContextRunner()
                .withUserConfiguration(ReknitAutoConfiguration.class)
                .withPropertyValues("reknit.stores.default.folder=" + folder);
    }
}
