package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Flaky;
import com.acme.Many;
import com.acme.Plain;
import com.acme.Recursive;
import dev.reknit.agent.Program.Result;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Restricted applications: no writable folder, no attach mechanism, class data sharing, or little memory. */
class HardenedIT {
    private static final int CLASSES = 2_000;

    /** One in this many generated classes has an annotation. */
    private static final int EACH_WOVEN = 10;

    @TempDir
    private Path folder;

    private Program plain() throws Exception {
        return Program.java()
                .classPath(Jars.pack(folder.resolve("plain.jar"), Plain.class, Flaky.class), Jars.annotations(folder));
    }

    @Test
    void noWritableFolderAndNoAttach_retries() throws Exception {
        Path file = Files.createFile(folder.resolve("file"));
        Path kernel = Path.of("/proc"); // Not even root can create files there.

        Result result = plain().agent()
                .option("-XX:+DisableAttachMechanism", "-XX:-UsePerfData", "-Djava.io.tmpdir=" + file.resolve("none"))
                .in(Files.isDirectory(kernel) ? kernel : folder)
                .main(Plain.class)
                .run()
                .ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
        assertThat(result.errors()).doesNotContain("reknit");
    }

    @Test
    void unwritableReport_isReportedAndTheApplicationExitsNormally() throws Exception {
        Path report = Files.createFile(folder.resolve("file")).resolve("weave.txt");

        Result result =
                plain().agent("report=" + report).main(Plain.class).run().ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
        assertThat(result.errors().lines().filter(line -> line.contains("reknit")))
                .singleElement()
                .asString()
                .contains("code=AGENT_REPORT_FAILED file=" + report);
    }

    @Test
    void classDataSharing_retries() throws Exception {
        // Without the agent, the application finally fails, after its classes were loaded.
        sharing("-XX:ArchiveClassesAtExit=" + archive()).main(Plain.class).run();
        assertThat(archive()).isNotEmptyFile();
        for (String each : new String[] {"auto", "on"}) {
            Program program = sharing("-XX:SharedArchiveFile=" + archive(), "-Xshare:" + each);
            assertAnswered(program.agent().main(Plain.class));
        }
    }

    /**
     * The JVM dumps an archive with an agent only if an option allows it, and may then crash; the archive is still
     * usable.
     */
    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void classDataArchivedWithTheAgent_retries() throws Exception {
        String[] archiving = {"-XX:+UnlockDiagnosticVMOptions", "-XX:+AllowArchivingWithJavaAgent"};
        Result archived = sharing("-XX:ArchiveClassesAtExit=" + archive())
                .option(archiving)
                .agent()
                .in(folder)
                .main(Plain.class)
                .run();
        assertThat(archived.out()).contains("answer after 3\n");

        Result result = sharing("-XX:SharedArchiveFile=" + archive(), "-Xshare:auto")
                .option(archiving)
                .agent()
                .main(Plain.class)
                .run();
        assertThat(result.ok().out()).endsWith("answer after 3\n");
    }

    private Path archive() {
        return folder.resolve("classes.jsa");
    }

    /** Returns the application with the given options for class data sharing. */
    private Program sharing(String... options) throws Exception {
        Path jar = folder.resolve("plain.jar"); // An archive is valid only for an unchanged jar.
        if (Files.notExists(jar)) {
            Jars.pack(jar, Plain.class, Flaky.class);
        }
        return Program.java().classPath(jar).option(options);
    }

    private static void assertAnswered(Program program) throws Exception {
        Result result = program.run();
        assertThat(result.ok().out()).endsWith("answer after 3\n");
        assertThat(result.errors()).doesNotContain("reknit");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void littleMemory_isEnough() throws Exception {
        Path many = many();
        Program program = Program.java()
                .classPath(Jars.pack(folder.resolve("main.jar"), Many.class), many, Jars.annotations(folder))
                .option("-Xmx64m", "-XX:+UseSerialGC");

        Result result = program.agent().main(Many.class).argument(CLASSES).run().ok();

        assertThat(result.out()).startsWith("sum " + CLASSES + "\npeak ");
        assertThat(result.errors()).doesNotContain("reknit", "OutOfMemory");
        System.out.println(CLASSES + " classes, " + CLASSES / EACH_WOVEN + " woven: "
                + result.out().lines().skip(1).toList());
    }

    @Test
    void classesLoadedWhileOthersAreWoven_areLoaded() throws Exception {
        Path jar = Jars.pack(
                folder.resolve("recursive.jar"),
                Recursive.class,
                Recursive.Base.class,
                Recursive.Child.class,
                Flaky.class);

        Result result = Program.java()
                .agent()
                .classPath(jar, Jars.annotations(folder))
                .main(Recursive.class)
                .run()
                .ok();

        assertThat(result.out()).isEqualTo("loaded\n");
    }

    /** Returns a jar of {@link #CLASSES} generated classes. */
    private Path many() throws IOException {
        Path jar = folder.resolve("many.jar");
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream out = new JarOutputStream(file)) {
            for (int i = 0; i < CLASSES; i++) {
                String name = "com/acme/many/C" + i;
                out.putNextEntry(new JarEntry(name + ".class"));
                out.write(counting(name, i % EACH_WOVEN == 0));
                out.closeEntry();
            }
        }
        return jar;
    }

    /** A class whose method returns 1. */
    private static byte[] counting(String name, boolean retried) {
        ClassWriter type = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        String[] interfaces = {"java/util/function/IntSupplier"};
        type.visit(Opcodes.V17, Opcodes.ACC_PUBLIC | Opcodes.ACC_SUPER, name, null, "java/lang/Object", interfaces);
        MethodVisitor constructor = type.visitMethod(Opcodes.ACC_PUBLIC, "<init>", "()V", null, null);
        constructor.visitCode();
        constructor.visitVarInsn(Opcodes.ALOAD, 0);
        constructor.visitMethodInsn(Opcodes.INVOKESPECIAL, "java/lang/Object", "<init>", "()V", false);
        constructor.visitInsn(Opcodes.RETURN);
        constructor.visitMaxs(0, 0);
        constructor.visitEnd();
        MethodVisitor method = type.visitMethod(Opcodes.ACC_PUBLIC, "getAsInt", "()I", null, null);
        if (retried) {
            method.visitAnnotation("Ldev/reknit/Retry;", true).visitEnd();
        }
        method.visitCode();
        method.visitInsn(Opcodes.ICONST_1);
        method.visitInsn(Opcodes.IRETURN);
        method.visitMaxs(0, 0);
        method.visitEnd();
        type.visitEnd();
        return type.toByteArray();
    }
}
