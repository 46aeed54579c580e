package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.house.House.Source;
import dev.reknit.runtime.WeavingFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.Test;

/** The signatures that woven code may call, those of the types tagged as linkage, change only with the format. */
class LinkageTest {
    /** The checksum of each weaving format. Add a line for a new format; never edit that of a released one. */
    private static final Map<Integer, String> CHECKSUMS = Map.of(1, "10b9be3d", 2, "bbc97fd3", 3, "a4b88ba9");

    private static final int ACCESSIBLE = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED;

    private static final List<Source> LINKAGE = ApiBoundary.EXPORTED.values().stream()
            .filter(each -> each.text().contains("\n * @hidden Linkage"))
            .toList();

    @Test
    void signatures_areThoseOfTheWeavingFormat() throws IOException {
        Set<String> signatures = new TreeSet<>();
        for (Source each : LINKAGE) {
            for (Path classFile : classFilesOf(each)) {
                new ClassReader(Files.readAllBytes(classFile))
                        .accept(new Signatures(signatures), ClassReader.SKIP_CODE);
            }
        }
        CRC32 checksum = new CRC32();
        signatures.forEach(each -> checksum.update(each.getBytes(StandardCharsets.UTF_8)));

        assertThat(signatures).contains("dev/reknit/runtime/WeavingFormat static require(I)V");
        assertThat("%08x".formatted(checksum.getValue()))
                .as("after a change of linkage, increase WeavingFormat.NUMBER, and add this checksum for it")
                .isEqualTo(CHECKSUMS.get(WeavingFormat.NUMBER));
    }

    @Test
    void wovenClasses_useOnlyLinkageAndSupportedTypes() throws IOException {
        Set<String> linkage = LINKAGE.stream().map(LinkageTest::internalName).collect(Collectors.toSet());

        assertThat(ApiBoundary.usedByClasses(House.root().resolve("scenarios/weaving/by-maven-plugin/target/classes")))
                .contains("dev/reknit/runtime/Gate")
                .allMatch(each -> linkage.contains(each) || ApiBoundary.isDocumented(each));
    }

    @Test
    void changelog_namesTheWeavingFormat() throws IOException {
        assertThat(Files.readString(House.root().resolve("CHANGELOG.md")))
                .containsPattern("weaving format(]\\(\\S+\\))? " + WeavingFormat.NUMBER + "\\b");
    }

    private static String internalName(Source type) {
        return type.path().replaceFirst(".*/(dev/reknit/.*)\\.java", "$1");
    }

    /** Returns the class files of a type and of its nested types. */
    private static List<Path> classFilesOf(Source type) throws IOException {
        Path classes = House.root().resolve(type.path().replaceFirst("src/main/.*", "target/classes"));
        String pattern = ".*/" + internalName(type) + "(\\$\\w+)*\\.class";
        try (Stream<Path> files = Files.walk(classes)) {
            List<Path> found = files.filter(
                            each -> each.toString().replace('\\', '/').matches(pattern))
                    .toList();
            assertThat(found).as("class files of %s", type.path()).isNotEmpty();
            return found;
        }
    }

    /** Collects the supertypes and the accessible members of an accessible class. */
    private static final class Signatures extends ClassVisitor {
        private final Set<String> found;
        private String owner = "";
        private boolean isAccessible;

        Signatures(Set<String> found) {
            super(Opcodes.ASM9);
            this.found = found;
        }

        @Override
        public void visit(int version, int access, String name, String generic, String parent, String[] interfaces) {
            owner = name;
            isAccessible = (access & ACCESSIBLE) != 0;
            add(access, "extends " + parent + " " + new TreeSet<>(List.of(interfaces)));
        }

        @Override
        public FieldVisitor visitField(int access, String name, String descriptor, String generic, Object value) {
            add(access, name + " " + descriptor);
            return null;
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String descriptor, String generic, String[] thrown) {
            add(access, name + descriptor);
            return null;
        }

        private void add(int access, String signature) {
            if (isAccessible && (access & ACCESSIBLE) != 0 && (access & Opcodes.ACC_SYNTHETIC) == 0) {
                found.add(owner + ((access & Opcodes.ACC_STATIC) == 0 ? " " : " static ") + signature);
            }
        }
    }
}
