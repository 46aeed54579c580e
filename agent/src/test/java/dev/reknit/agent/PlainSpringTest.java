package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.beans.Beans;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.track.Survey;
import dev.reknit.weaver.track.TrackingDecisions;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Spring inspects the constructors and interfaces of bean classes. Weaving does not change its conclusions. */
class PlainSpringTest {
    private final Class<?> beans = load();

    @TempDir
    private Path folder;

    /** Weaves the classes as a build does, after surveying all of them. */
    private static Class<?> load() {
        ClassLoader parent = PlainSpringTest.class.getClassLoader();
        ClassIndex index = ClassIndex.of(parent);
        Weaver weaver = Weaver.standard().with(TrackingDecisions.ofAll(index));
        Survey survey = weaver.survey(index);
        for (Class<?> each : Beans.class.getDeclaredClasses()) {
            survey.add(index.read(each.getName().replace('.', '/')));
        }
        survey.finish();
        ClassLoader loader = new ClassLoader(parent) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                synchronized (getClassLoadingLock(name)) {
                    Class<?> loaded = findLoadedClass(name);
                    return loaded != null || !name.startsWith(Beans.class.getName())
                            ? loaded == null ? super.loadClass(name, resolve) : loaded
                            : define(name);
                }
            }

            private Class<?> define(String name) {
                byte[] classFile = index.read(name.replace('.', '/'));
                byte[] woven = weaver.weave(classFile, index).classFile();
                byte[] bytes = woven == null ? classFile : woven;
                return defineClass(name, bytes, 0, bytes.length);
            }
        };
        try {
            return loader.loadClass(Beans.class.getName());
        } catch (ClassNotFoundException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private Class<?> nested(String name) throws ClassNotFoundException {
        return beans.getClassLoader().loadClass(Beans.class.getName() + "$" + name);
    }

    @Test
    void components_haveTheOneConstructorThatIsInjected() throws Exception {
        for (String each : new String[] {"Prices", "Ledger"}) {
            Constructor<?>[] constructors = nested(each).getDeclaredConstructors();

            assertThat(Saveable.class).isAssignableFrom(nested(each));
            assertThat(constructors).as(each).hasSize(1);
        }
    }

    @Test
    void durableComponent_isInjectedAndKeepsItsState() throws Exception {
        assertThat(inApplication("Ledger", "book", 5)).isEqualTo(5);
        assertThat(inApplication("Ledger", "book", 7)).isEqualTo(12);
    }

    /** As after a restart by Spring's developer tools, or in the next test class. */
    @Test
    void durableComponent_isRecoveredInTheNextContextOfTheProcess() throws Exception {
        Object worth = inProcess(() -> {
            assertThat(inContext("Ledger", "book", 5)).isEqualTo(5);
            return inContext("Ledger", "book", 7);
        });

        assertThat(worth).isEqualTo(12);
    }

    @Test
    void componentWithCheckpointedMethod_isProxiedByItsClass() throws Exception {
        assertThat(Tracked.class).isAssignableFrom(nested("Orders"));
        assertThat(inApplication("Orders", "add")).isEqualTo(1);
    }

    /** Restarts the application, and calls a method on the bean of a class. */
    private Object inApplication(String bean, String method, Object... arguments) throws Exception {
        return inProcess(() -> inContext(bean, method, arguments));
    }

    private <T> T inProcess(Callable<T> program) throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Environment.Binding ignored = environment.bind()) {
            Stores.of(environment).bind("default", FolderStore.open(folder, FolderStoreSettings.DEFAULTS));
            return program.call();
        } finally {
            Stores.of(environment).close();
        }
    }

    /** Calls a method of the bean of a class, whose proxy must be of that class. */
    private Object inContext(String bean, String method, Object... arguments) throws Exception {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.setClassLoader(beans.getClassLoader());
            context.register(beans);
            context.refresh();
            Class<?>[] types = Arrays.stream(arguments).map(each -> int.class).toArray(Class<?>[]::new);
            return nested(bean).getMethod(method, types).invoke(context.getBean(nested(bean)), arguments);
        }
    }
}
