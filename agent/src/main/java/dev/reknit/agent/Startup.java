package dev.reknit.agent;

import dev.reknit.agent.log.ApplicationLog;
import dev.reknit.runtime.Gate;
import dev.reknit.runtime.encoding.types.LaterClasses;
import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.weaver.LoaderRewriter;
import dev.reknit.weaver.LoaderRewriter.Home;
import dev.reknit.weaver.report.WeaveReport;
import java.lang.instrument.Instrumentation;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the agent in the class loader that {@link ReknitAgent} has chosen. This class is public because
 * {@code ReknitAgent} has a different class loader.
 */
public final class Startup {
    /** The system property in which the target JVM reports the result of attaching. */
    public static final String ATTACHED = "reknit.agent.attached";

    /** The system property that a program sets while it attaches the agent to itself, at its start. */
    public static final String SELF_ATTACHED = "reknit.agent.selfAttached";

    private static boolean installed;

    private Startup() {}

    /** Returns whether the agent runs in this JVM. */
    public static synchronized boolean isInstalled() {
        return installed;
    }

    /** Starts the agent, or reports that it is already running. */
    // Avoids lambdas and streams, because their first use slows down start-up.
    public static synchronized void start(@Nullable String arguments, Instrumentation jvm, boolean attached) {
        if (installed) {
            System.setProperty(ATTACHED, "the agent is already running in this JVM; nothing changed");
            return;
        }
        installed = true;
        Modules.letIn(jvm);
        Options options = Options.parse(arguments, System.getProperties());
        for (String each : options.mistakes()) {
            ErrorStream.print(RuntimeCode.AGENT_OPTION_INVALID.with(each));
        }
        RuleFiles rules = new RuleFiles(options.rules());
        WeaveReport report = options.report() == null ? null : new WeaveReport();
        WeaveReporter weaveReporter = new WeaveReporter(new ApplicationLog(options.log()), report, rules, options);
        Home home = Gate.class.getClassLoader() == null ? Home.BOOTSTRAP : Home.SYSTEM;
        PlatformClasses platform = new PlatformClasses(rules.everywhere(), home == Home.BOOTSTRAP);
        AppLoaders known = new AppLoaders(rules, options, attached && System.clearProperty(SELF_ATTACHED) == null);
        WeavingTransformer transformer = new WeavingTransformer(
                options, new Modules(jvm), weaveReporter, new LoaderRewriter(home), known, platform, attached);
        LaterClasses.ask(known);
        Runtime.getRuntime().addShutdownHook(new ShutdownHook(weaveReporter, report, options.report()));
        LoadedClasses loaded = new LoadedClasses(jvm, options, weaveReporter, known);
        if (attached) {
            weaveReporter.collectLines();
        }
        MockingOrder.register(transformer, known, jvm);
        boolean before = loaded.leaveUntracked();
        loaded.retransformClassLoaders();
        if (attached) {
            loaded.weave(null);
            System.setProperty(ATTACHED, String.join("\n", weaveReporter.lines()));
        } else if (before) {
            // Another agent has already loaded classes of the application, or an AOT cache has.
            weaveReporter.hint(". If the JVM uses an AOT cache (-XX:AOTCache), train that cache with the agent");
            loaded.weave(ClassLoader.getSystemClassLoader());
            weaveReporter.hint("");
        }
    }
}
