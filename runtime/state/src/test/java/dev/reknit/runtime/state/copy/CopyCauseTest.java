package dev.reknit.runtime.state.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The search for the remedy of a large copy leaves the application as it was. */
class CopyCauseTest {
    @TempDir
    Path folder;

    static final class Table {}

    @Test
    void jar_isNotKeptOpen_soARedeploymentSeesItsSuccessor() throws Exception {
        assertThat(remedyAfterDeploying("first")).contains("org.acme:first");
        assertThat(remedyAfterDeploying("second")).contains("org.acme:second");
    }

    @Test
    void loaderThatThrows_failsNoCall() throws Exception {
        try (URLClassLoader loader = new URLClassLoader(deploy("tables"), null) {
            @Override
            public Enumeration<URL> getResources(String name) {
                throw new IllegalStateException("zip file closed");
            }
        }) {
            assertThat(CopyCause.ofLibrary(loader.loadClass(Table.class.getName())))
                    .isNull();
        }
    }

    private String remedyAfterDeploying(String artifact) throws Exception {
        try (URLClassLoader loader = new URLClassLoader(deploy(artifact), null)) {
            return String.valueOf(CopyCause.ofLibrary(loader.loadClass(Table.class.getName())));
        }
    }

    /** Replaces the library's jar, and returns it as a class path. */
    private URL[] deploy(String artifact) throws IOException {
        Path jar = folder.resolve("library.jar");
        String classFile = Table.class.getName().replace('.', '/') + ".class";
        Files.deleteIfExists(jar);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                InputStream in = Objects.requireNonNull(Table.class.getResourceAsStream("/" + classFile))) {
            out.putNextEntry(new JarEntry("META-INF/maven/org.acme/" + artifact + "/pom.properties"));
            out.putNextEntry(new JarEntry(classFile));
            in.transferTo(out);
        }
        return new URL[] {jar.toUri().toURL()};
    }
}
