package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.LocalVariable;
import com.sun.jdi.Location;
import com.sun.jdi.StackFrame;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.VMDeathEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.MethodModel;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.data.SessionInfoStore;
import org.jacoco.core.instr.Instrumenter;
import org.jacoco.core.runtime.LoggerRuntime;
import org.jacoco.core.runtime.RuntimeData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JaCoCo, a debugger and SpotBugs work with woven classes, and an error names an AOT cache that prevents weaving. */
class DevelopmentToolsTest {
    private static final int FIRST_LINE_OF_ADD = 5;
    private static final Map<String, String> TILL = Map.of("Till", """
            import dev.reknit.*;
            class Drawer {
                private int cents;
                void add(int amount) {
                    cents += amount;
                }
                void clear() {
                    cents = 0;
                }
            }
            @Checkpointed public class Till {
                private final Drawer drawer = new Drawer();
                private int sales;
                @Journaled void sell(int amount) {
                    java.util.List.of(1).forEach(each -> {
                        sales += each;
                    });
                    if (amount < 0) {
                        drawer.clear();
                        throw new IllegalArgumentException();
                    }
                    drawer.add(amount);
                }
                public static void main(String[] arguments) {
                    new Drawer().add(1);
                    Till till = new Till();
                    try { till.sell(2); till.sell(-1); } catch (IllegalArgumentException expected) { return; } }
            }
            """);

    @TempDir
    Path folder;

    @Test
    void coverageOption_showsEveryExecutedLine() throws Exception {
        ICounter standard = lines(false);
        ICounter complete = lines(true);

        assertThat(standard.getMissedCount()).isPositive();
        assertThat(complete.getCoveredCount())
                .isEqualTo(complete.getTotalCount())
                .isEqualTo(standard.getTotalCount());
    }

    private ICounter lines(boolean option) throws Exception {
        Build build = new Build(folder, TILL);
        build.weave(option);
        Map<String, byte[]> woven = build.files();
        LoggerRuntime jacoco = new LoggerRuntime();
        for (Map.Entry<String, byte[]> each : woven.entrySet()) {
            Files.write(build.classes.resolve(each.getKey()), new Instrumenter(jacoco).instrument(each.getValue(), ""));
        }
        RuntimeData data = new RuntimeData();
        jacoco.startup(data);
        Stores.of(Environment.current())
                .bind(
                        Stores.DEFAULT,
                        FolderStore.open(folder.resolve("store-" + option), FolderStoreSettings.DEFAULTS));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {build.classes.toUri().toURL()})) {
            loader.loadClass("Till").getMethod("main", String[].class).invoke(null, (Object) new String[0]);
        } finally {
            Reknit.shutdown();
            jacoco.shutdown();
        }
        ExecutionDataStore executed = new ExecutionDataStore();
        data.collect(executed, new SessionInfoStore(), false);
        CoverageBuilder coverage = new CoverageBuilder();
        for (byte[] each : woven.values()) {
            new Analyzer(executed, coverage).analyzeClass(each, "");
        }
        return coverage.getBundle("till").getLineCounter();
    }

    @Test
    void breakpointOnAFirstLine_showsTheParameters_andStopsOnceOutsideACheckpoint() throws Exception {
        Build build = new Build(folder, TILL);
        build.weave(false);
        build.classPath.add(build.classes);
        ListeningConnector debugger = Bootstrap.virtualMachineManager().listeningConnectors().stream()
                .filter(each -> each.transport().name().equals("dt_socket"))
                .findFirst()
                .orElseThrow();
        var settings = debugger.defaultArguments();
        Objects.requireNonNull(settings.get("localAddress")).setValue("127.0.0.1");
        Objects.requireNonNull(settings.get("timeout")).setValue("120000");
        String address = debugger.startListening(settings).replaceFirst(".*:", "127.0.0.1:");
        Process process = ChildJvm.java()
                .classPath(Build.join(build.classPath))
                .options("-agentlib:jdwp=transport=dt_socket,address=" + address)
                .main("Till", List.of())
                .directory(folder.toFile())
                .start();
        try {
            assertThat(stops(debugger.accept(settings))).containsExactly("add 1", "add 2", "reknit$scoped$add 2");
        } finally {
            process.destroyForcibly().waitFor();
            debugger.stopListening(settings);
        }
    }

    /** Returns the method and the value of its parameter at each stop. */
    private static List<String> stops(VirtualMachine jvm) throws Exception {
        ClassPrepareRequest loading = jvm.eventRequestManager().createClassPrepareRequest();
        loading.addClassFilter("Drawer");
        loading.enable();
        List<String> stops = new ArrayList<>();
        while (true) {
            EventSet events = jvm.eventQueue().remove();
            for (Event each : events) {
                if (each instanceof ClassPrepareEvent loaded) {
                    for (Location place : loaded.referenceType().locationsOfLine(FIRST_LINE_OF_ADD)) {
                        jvm.eventRequestManager().createBreakpointRequest(place).enable();
                    }
                } else if (each instanceof BreakpointEvent stop) {
                    StackFrame frame = stop.thread().frame(0);
                    LocalVariable amount = frame.visibleVariableByName("amount");
                    stops.add(stop.location().method().name() + " " + (amount == null ? "?" : frame.getValue(amount)));
                } else if (each instanceof VMDeathEvent) {
                    return stops;
                }
            }
            events.resume();
        }
    }

    /** SpotBugs would report a copy that matches nothing as unnecessary, or else the same suppression on the class. */
    @Test
    void spotBugsSuppression_isNotCopied() throws Exception {
        Build build = new Build(folder, Map.of("Text", """
                package edu.umd.cs.findbugs.annotations;
                @interface SuppressFBWarnings { String[] value(); }
                class Text {
                    private int size;
                    @dev.reknit.Retry @SuppressFBWarnings("DM_DEFAULT_ENCODING")
                    String read() { return new String(new byte[1]); }
                    @dev.reknit.Checkpointed @SuppressFBWarnings({"DM_DEFAULT_ENCODING", "EI_EXPOSE_REP2"})
                    void write(String text) { size = text.getBytes().length; }
                }
                """));
        build.weave(false);
        byte[] woven = Files.readAllBytes(build.classes.resolve("edu/umd/cs/findbugs/annotations/Text.class"));

        assertThat(ClassModelReader.whole(woven).methods())
                .filteredOn(each -> each.annotations().toString().contains("DM_DEFAULT_ENCODING"))
                .extracting(MethodModel::name)
                .containsOnly("read", "write");
    }

    @Test
    void aotCacheTrainedWithoutTheAgent_isNamedInTheError() throws Exception {
        Build build = new Build(folder, Map.of("Main", """
                @dev.reknit.Checkpointed public class Main {
                    private int count;
                    @dev.reknit.Journaled void add() { count++; }
                    public static void main(String[] arguments) {}
                }
                """));
        Build.tool("jar", "cfe", folder.resolve("app.jar"), "Main", "-C", build.classes, ".");
        List<String> main = List.of("--add-modules=java.instrument", "-jar", "app.jar");
        String agent = "-javaagent:" + System.getProperty("reknit.toolchain.agent");
        Build.run(
                ChildJvm.java()
                        .shortLived(false)
                        .options("-XX:AOTCacheOutput=app.aot")
                        .command(main),
                folder);

        assertThat(Build.run(
                        ChildJvm.java()
                                .shortLived(false)
                                .options("-XX:AOTCache=app.aot", agent)
                                .command(main),
                        folder))
                .contains("not possible in a loaded class", "train that cache with the agent");
    }
}
