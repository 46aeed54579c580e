package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Shop;
import dev.reknit.Checkpointed;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModelReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import net.bytebuddy.build.BuildLogger;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.ModuleVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The weaver in Byte Buddy's build engine. */
class ReknitPluginTest {
    private static final ClassIndex INDEX = ClassIndex.of(Shop.class.getClassLoader());

    @TempDir
    private Path folder;

    @Test
    void ownedClasses_areTrackedWhateverTheirOrder() throws IOException {
        Path from = Files.createDirectories(folder.resolve("from/com/acme"));
        for (String each : List.of(
                "Around",
                "Around$Core",
                "Around$Other",
                "Bystander",
                "Customer",
                "Line",
                "Order",
                "Party",
                "Shop",
                "Tag")) {
            Files.write(from.resolve(each + ".class"), Objects.requireNonNull(INDEX.read("com/acme/" + each)));
        }
        Path to = transform("from", "to");

        TreeSet<String> tracked = new TreeSet<>();
        try (var files = Files.list(to.resolve("com/acme"))) {
            for (Path each : (Iterable<Path>) files::iterator) {
                if (ClassModelReader.outline(Files.readAllBytes(each))
                        .interfaces()
                        .contains("dev/reknit/runtime/state/tracked/bytebuddy/MockAccess")) {
                    tracked.add(each.getFileName().toString().replace(".class", ""));
                }
            }
        }
        assertThat(tracked)
                .containsExactly("Around", "Around$Core", "Around$Other", "Customer", "Line", "Order", "Party", "Tag");
    }

    private Path transform(String from, String to) throws IOException {
        Path into = Files.createDirectory(folder.resolve(to));
        new Plugin.Engine.Default()
                .with(ClassFileLocator.ForClassLoader.of(Shop.class.getClassLoader()))
                .apply(folder.resolve(from).toFile(), into.toFile(), new Plugin.Factory.Simple(new ReknitPlugin()));
        return into;
    }

    @Test
    void incrementalBuildSkipsClassThatNeedsWeaving_failsWithTheRemedy() throws IOException {
        putOwnerAndParts();

        assertThatThrownBy(() -> transformOnly(Late.class, "from"))
                .hasStackTraceContaining("skips " + ReknitPluginTest.class.getName())
                .hasStackTraceContaining("incrementalResolver = null");
    }

    @Test
    void incrementalBuildSkipsClassesWovenInPlace_weavesTheirPart() throws IOException {
        putOwnerAndParts();
        transform("from", "to");
        put("to", Late.class);

        assertThat(ClassModelReader.whole(transformOnly(Late.class, "to")).isWoven())
                .isTrue();
    }

    private void putOwnerAndParts() throws IOException {
        for (Class<?> each : List.of(ReknitPluginTest.class, Owner.class, Part.class, Late.class)) {
            put("from", each);
        }
    }

    /** Runs the engine as Byte Buddy's build plugins do when one class has changed. */
    private byte[] transformOnly(Class<?> changed, String from) throws IOException {
        File classes = folder.resolve(from).toFile();
        String file = changed.getName().replace('.', '/') + ".class";
        var source = new Plugin.Engine.Source.Filtering(
                new Plugin.Engine.Source.ForFolder(classes),
                each -> each.getName().equals(file));
        var target = new Plugin.Engine.Target.InMemory();
        Plugin.Factory plugin = new Plugin.Factory.UsingReflection(ReknitPlugin.class)
                .with(Plugin.Factory.UsingReflection.ArgumentResolver.ForType.of(File.class, classes))
                .with(Plugin.Factory.UsingReflection.ArgumentResolver.ForType.of(
                        BuildLogger.class, BuildLogger.NoOp.INSTANCE));
        new Plugin.Engine.Default()
                .with(ClassFileLocator.ForClassLoader.of(Shop.class.getClassLoader()))
                .apply(source, target, plugin);
        return Objects.requireNonNull(target.getStorage().get(file));
    }

    @Test
    void moduleOfWovenClasses_requiresWhatTheyCall() throws IOException {
        ClassWriter module = new ClassWriter(0);
        module.visit(Opcodes.V17, Opcodes.ACC_MODULE, "module-info", null, null, null);
        ModuleVisitor declared = module.visitModule("it", 0, null);
        declared.visitRequire("java.base", Opcodes.ACC_MANDATED, null);
        declared.visitRequire("dev.reknit", 0, null);
        declared.visitEnd();
        module.visitEnd();
        put("from", Undoing.class);
        Files.write(folder.resolve("from").resolve(ModuleDeclaration.FILE), module.toByteArray());

        Path woven = transform("from", "to").resolve(ModuleDeclaration.FILE);
        ModuleDeclaration now = ModuleDeclaration.of(Files.readAllBytes(woven)).orElseThrow();
        assertThat(now.reads(RuntimePart.STATE)).isTrue();
        assertThat(now.name()).isEqualTo("it");
    }

    private void put(String into, Class<?> type) throws IOException {
        Path file = folder.resolve(into).resolve(type.getName().replace('.', '/') + ".class");
        Files.createDirectories(file.getParent());
        Files.write(file, Objects.requireNonNull(INDEX.read(type.getName().replace('.', '/'))));
    }

    @Checkpointed
    static class Owner {
        private @Nullable Part part;

        @Nullable
        Part part() {
            return part;
        }
    }

    static class Part {
        private int number;

        int number() {
            return number;
        }
    }

    @Test
    void partThatCameAfterItsDurableOwnerWasWoven_failsTheBuild() throws IOException {
        put("from", ReknitPluginTest.class);
        put("from", Owner.class);
        put("from", Part.class);
        transform("from", "to");
        put("to", Late.class);

        assertThatThrownBy(() -> transform("to", "again"))
                .hasStackTraceContaining("was woven before " + Late.class.getName()
                        + " existed, which its state may contain now; compile it again, as mvn clean does");
    }
}

/** Not in the same nest as its superclass. */
class Late extends ReknitPluginTest.Part {}

class Undoing {
    private int count;

    @Checkpointed
    void count() {
        count++;
    }
}
