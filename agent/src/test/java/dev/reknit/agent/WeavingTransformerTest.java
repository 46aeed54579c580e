package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.acme.Client;
import com.acme.Flaky;
import com.acme.Shelf;
import dev.reknit.agent.log.ApplicationLog;
import dev.reknit.agent.log.LogMode;
import dev.reknit.weaver.LoaderRewriter;
import dev.reknit.weaver.LoaderRewriter.Home;
import dev.reknit.weaver.model.RawClassFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever is thrown while a class is examined, the transformer returns normally, and the class is loaded unchanged.
 */
class WeavingTransformerTest {
    private final RuleFiles rules = new RuleFiles(List.of());
    private final AppLoaders known = new AppLoaders(rules, Options.parse(null, new Properties()), false);

    /** An error that cannot even be converted to a string. */
    private static final class Unspeakable extends Error {
        private static final long serialVersionUID = 1;

        @Override
        public String toString() {
            throw new StackOverflowError();
        }
    }

    /** A class loader that throws an error for every request of a class or class file. */
    private static final class Broken extends ClassLoader {
        private final Supplier<Error> errors;

        Broken(Supplier<Error> errors) {
            super(null);
            this.errors = errors;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) {
            throw errors.get();
        }

        @Override
        public InputStream getResourceAsStream(String name) {
            throw errors.get();
        }
    }

    static Stream<Arguments> errors() {
        return Stream.<Supplier<Error>>of(
                        StackOverflowError::new,
                        OutOfMemoryError::new,
                        NoClassDefFoundError::new,
                        ClassCircularityError::new,
                        ThreadDeath::new,
                        Unspeakable::new)
                .flatMap(each -> Stream.of(Client.class, Flaky.class).map(type -> Arguments.of(each, type)));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void errorDuringAnalysis_leavesTheClassUnchanged(Supplier<Error> errors, Class<?> type) throws IOException {
        assertThat(transform(new Broken(errors), type)).isNull();
    }

    @Test
    void failedScan_doesNotFailTheClassThatStartedIt() {
        ClassLoader loader = new Broken(StackOverflowError::new);
        ClassScan scan = known.of(loader).scan();
        RawClassFile raw = new RawClassFile(new byte[0]);
        Options options = Options.parse(null, new Properties());

        assertThatNoException()
                .isThrownBy(
                        () -> scan.before("com/acme/Flaky", raw, loader, Shelf.class.getProtectionDomain(), options));
    }

    @ParameterizedTest
    @MethodSource("errors")
    @ResourceLock(Resources.SYSTEM_ERR)
    void errorThatCannotBeReported_leavesTheClassUnchanged(Supplier<Error> errors, Class<?> type) throws IOException {
        PrintStream before = System.err;
        System.setErr(new PrintStream(OutputStream.nullOutputStream()) {
            @Override
            public void println(String line) {
                throw errors.get();
            }
        });
        try {
            assertThat(transform(new Broken(errors), type)).isNull();
        } finally {
            System.setErr(before);
        }
    }

    @ParameterizedTest
    @MethodSource("errors")
    void errorInAnotherClassLoader_doesNotAffectThisLoader(Supplier<Error> errors, Class<?> type) throws IOException {
        transform(new Broken(errors), type);

        assertThat(transform(getClass().getClassLoader(), Flaky.class)).isNotNull();
    }

    @Test
    void stateClassLoadedBeforeItsOwner_isWovenInEachLoaderThatScans() throws Exception {
        Path classes = Path.of(
                Shelf.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        Options scan = Options.parse("include=com.acme,scan=" + classes, new Properties());
        Class<?> item = Class.forName("com.acme.Item");
        known.startTracking();

        assertThat(transform(new ClassLoader(item.getClassLoader()) {}, item)).isNull();
        for (int reload = 0; reload < 2; reload++) {
            assertThat(transform(new ClassLoader(item.getClassLoader()) {}, item, scan))
                    .isNotNull();
        }
        assertThat(Options.parse("scan=" + classes.resolve("missing"), new Properties())
                        .mistakes())
                .hasSize(1);
    }

    private byte[] transform(ClassLoader loader, Class<?> type) throws IOException {
        return transform(loader, type, Options.parse(null, new Properties()));
    }

    private byte[] transform(ClassLoader loader, Class<?> type, Options options) throws IOException {
        WeaveReporter weaveReporter =
                new WeaveReporter(new ApplicationLog(LogMode.ON), null, rules, Options.parse(null, new Properties()));
        WeavingTransformer transformer = new WeavingTransformer(
                options,
                new Modules(null),
                weaveReporter,
                new LoaderRewriter(Home.SYSTEM),
                known,
                new PlatformClasses(rules.everywhere(), true),
                false);
        String name = type.getName().replace('.', '/');
        try (InputStream in = type.getResourceAsStream('/' + name + ".class")) {
            byte[] classFile = in.readAllBytes();
            return transformer.transform(type.getModule(), loader, name, null, null, classFile);
        } finally {
            weaveReporter.end();
        }
    }
}
