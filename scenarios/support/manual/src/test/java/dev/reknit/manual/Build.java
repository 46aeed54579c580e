package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.weaver.ReknitPlugin;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.tools.ToolProvider;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;

/** One version of an application: its classes as they were compiled, and woven. */
record Build(Path plain, Path woven) {
    /** Compiles and weaves one source file without a package. */
    static Build of(Path parent, String source) throws IOException {
        Path folder = Files.createTempDirectory(parent, "build");
        Path file =
                Files.writeString(folder.resolve("Source.java"), "import dev.reknit.*; import java.util.*;" + source);
        Build build = new Build(
                Files.createDirectory(folder.resolve("plain")), Files.createDirectory(folder.resolve("woven")));
        String[] arguments = {
            "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", build.plain.toString(), file.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        new Plugin.Engine.Default()
                .with(ClassFileLocator.ForClassLoader.of(Build.class.getClassLoader()))
                .apply(build.plain.toFile(), build.woven.toFile(), new Plugin.Factory.Simple(new ReknitPlugin()));
        return build;
    }

    URLClassLoader loader() throws IOException {
        return new URLClassLoader(new URL[] {woven.toUri().toURL()}, Build.class.getClassLoader());
    }

    /** Constructs the class {@code Main} with the given settings of the default store, and then shuts down. */
    void run(Map<String, String> settings) throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        settings.forEach((name, value) -> environment.configuration().set("reknit.store.default." + name, value));
        try (Environment.Binding ignored = environment.bind();
                URLClassLoader loader = loader()) {
            Constructor<?> main = loader.loadClass("Main").getDeclaredConstructor();
            main.setAccessible(true);
            try {
                main.newInstance();
            } finally {
                Stores.of(environment).close();
            }
        }
    }
}
