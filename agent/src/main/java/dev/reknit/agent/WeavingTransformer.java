package dev.reknit.agent;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.weaver.LibraryStamp;
import dev.reknit.weaver.LoaderRewriter;
import dev.reknit.weaver.WeaveResult;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.net.URISyntaxException;
import java.security.ProtectionDomain;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Weaves classes as the JVM loads them. After any failure, the class is loaded unchanged and the reason is logged.
 * Thread-safe.
 *
 * <p>For most classes, it only scans the constant pool and checks the supertypes. It reads those as class files,
 * because they may not be loaded yet. A transformation loads few classes, and none through the loader that is busy,
 * except once per loader, to check that its woven classes will find the runtime.
 */
final class WeavingTransformer implements ClassFileTransformer {
    /** Reflection's generated accessors. Each has its own class loader, which need not be searched for rules. */
    private static final String ACCESSORS = "jdk/internal/reflect/";

    private static final ClassLoader PLATFORM = ClassLoader.getPlatformClassLoader();

    private final Options options;
    private final Modules modules;
    private final WeaveReporter weaveReporter;
    private final LoaderRewriter loaderRewriter;
    private final AppLoaders appLoaders;
    private final PlatformClasses platform;

    /** A JVM that trains an AOT cache shares no classes. */
    private final boolean mayTrainCache =
            !System.getProperty("java.vm.info", "").contains("sharing");

    /** Whether the agent was attached to a running JVM. */
    private final boolean attached;

    WeavingTransformer(
            Options options,
            Modules modules,
            WeaveReporter weaveReporter,
            LoaderRewriter loaderRewriter,
            AppLoaders appLoaders,
            PlatformClasses platform,
            boolean attached) {
        this.attached = attached;
        this.platform = platform;
        this.options = options;
        this.modules = modules;
        this.weaveReporter = weaveReporter;
        this.loaderRewriter = loaderRewriter;
        this.appLoaders = appLoaders;
    }

    /** Returns whether a loader belongs to the application rather than to the JDK. */
    static boolean isApplication(@Nullable ClassLoader loader) {
        return loader != null && loader != PLATFORM;
    }

    @Override
    @SuppressWarnings("NullAway") // null tells the JVM that the class is unchanged
    public byte @Nullable [] transform(
            @Nullable Module module,
            @Nullable ClassLoader loader,
            @Nullable String name,
            @Nullable Class<?> loaded,
            @Nullable ProtectionDomain domain,
            byte[] classFile) {
        if (name == null || isReknit(name) || name.startsWith(ACCESSORS)) {
            return null;
        }
        try {
            if (loader == null || loader == PLATFORM) {
                return platform.mayConcern(classFile) ? weavePlatform(module, name, loaded != null, classFile) : null;
            }
            return transformApplicationClass(module, loader, name, loaded != null, domain, classFile);
        } catch (Throwable failure) {
            refuse(loader, name, failure);
            return null;
        }
    }

    /**
     * Returns the new class file, or null if the class is unchanged.
     *
     * @param isLoaded whether the class is already loaded, and is being retransformed
     */
    private byte @Nullable [] transformApplicationClass(
            @Nullable Module module,
            ClassLoader loader,
            String name,
            boolean isLoaded,
            @Nullable ProtectionDomain domain,
            byte[] classFile)
            throws IOException, URISyntaxException {
        if (name.equals("org/slf4j/LoggerFactory")) {
            weaveReporter.slf4jUsed();
        }
        AppLoader appLoader = appLoaders.of(loader);
        RawClassFile raw = new RawClassFile(classFile);
        if (!isLoaded && appLoader.covers(name)) {
            // First read the related classes, so that this one is known to be state even if its owner loads later.
            appLoader.scan().before(name, raw, loader, domain, options);
        }
        byte[] woven = null;
        if (appLoader.libraries != null && options.isLibrary(name)) {
            woven = weaveLibrary(appLoader.libraries, module, loader, name, isLoaded, classFile);
        } else if (options.covers(name)) {
            boolean staysUnwoven = tryToLetPass(appLoader, name, raw, appLoaders.parents(loader, domain), domain);
            woven = staysUnwoven ? null : weave(module, loader, name, isLoaded, classFile);
        }
        if (woven == null && mayTrainCache && !isLoaded && options.covers(name) && !RawClassFile.isFramework(name)) {
            // The cache omits a transformed class. It would otherwise verify this class without the agent, and so take
            // in the unwoven form of the classes that this class uses.
            woven = classFile.clone();
        }
        if (!raw.mayHaveLoadClass()) {
            return woven;
        }
        // A class loader is also made to delegate Reknit's classes, so that the woven classes it defines find them.
        byte[] delegating = loaderRewriter.rewrite(woven == null ? classFile : woven, appLoader.index());
        return delegating == null ? woven : delegating;
    }

    /** A library is woven whole or not at all, so it stays unwoven if some of its classes may be loaded already. */
    private byte @Nullable [] weaveLibrary(
            LoadedLibraries libraries,
            @Nullable Module module,
            ClassLoader loader,
            String name,
            boolean isLoaded,
            byte[] classFile)
            throws IOException, URISyntaxException {
        AppLoader appLoader = appLoaders.of(loader);
        if ((isLoaded && !appLoader.isWovenAtLoad(name))
                || LibraryStamp.isOn(classFile)
                || new RawClassFile(classFile).hasTextBeginning(Marks.WOVEN)) {
            return null;
        }
        if (new RawClassFile(classFile).hasTextBeginning("Ldev/reknit/")) {
            weaveReporter.refused(
                    loader,
                    name.replace('/', '.'),
                    "uses Reknit, but gets no policies, because the option library selects it; narrow that pattern");
        }
        if (attached || !options.tracking() || !appLoader.seesRuntime()) {
            weaveReporter.warn(
                    loader,
                    name,
                    WeaveCode.LIBRARY_UNWOVEN,
                    "its library is not woven: that needs tracking, an agent that starts with the program, and"
                            + " a class loader that delegates dev.reknit to its parent");
            return null;
        }
        modules.connect(module);
        appLoader.wovenAtLoad(name);
        return libraries.weave(loader, name, classFile, weaveReporter);
    }

    /**
     * Records that a class stays unwoven, unless it concerns the weaver. Returns false if the class must be woven.
     *
     * @param parents tests whether a supertype passes on Reknit's annotations
     */
    private static boolean tryToLetPass(
            AppLoader appLoader,
            String name,
            RawClassFile raw,
            Predicate<String> parents,
            @Nullable ProtectionDomain domain) {
        Weaver weaver = appLoader.weaver();
        boolean mayConcern = weaver.mayConcern(raw, parents, appLoader.near(domain));
        if (raw.mayHaveMain()) {
            appLoader.index().contextFields().noteApplication(name);
        }
        if (mayConcern) {
            return false;
        }
        appLoader.index().recordUnannotated(name);
        // This is refused if a decision on another class has meanwhile required that this one be woven.
        return weaver.letPass(name);
    }

    private byte @Nullable [] weave(
            @Nullable Module module, ClassLoader loader, String name, boolean loaded, byte[] classFile) {
        weaveReporter.connectLog();
        AppLoader appLoader = appLoaders.of(loader);
        // A loaded class cannot gain members, so its policies are inlined, unless it got the members when it loaded.
        boolean inline = loaded && !appLoader.isWovenAtLoad(name);
        if (inline && hasWovenMembers(ClassModelReader.whole(classFile))) {
            modules.connect(module);
            return null;
        }
        WeaveResult weaveResult =
                inline ? weaveLoaded(appLoader, classFile) : appLoader.weaver().weave(classFile, appLoader.index());
        weaveReporter.reportProblems(loader, weaveResult);
        if (weaveResult.alreadyWoven()) {
            modules.connect(module);
            return null;
        }
        if (weaveResult.classFile() == null) {
            return null;
        }
        if (!appLoader.seesRuntime()) {
            weaveReporter.refused(
                    loader,
                    weaveResult.report().className(),
                    "its class loader, " + loader
                            + ", has its own copy of Reknit's classes, or sees none; let it delegate dev.reknit to"
                            + " its parent first, or start the agent with the program");
            return null;
        }
        modules.connect(module);
        if (!inline) {
            appLoader.wovenAtLoad(name);
        }
        if (appLoaders.isProgramRunning) {
            SetupException.tolerateIn(weaveResult.report().className());
        }
        weaveReporter.woven(loader, weaveResult.report());
        return weaveResult.classFile();
    }

    /**
     * Returns whether a build has added members to a class. The annotation that marks a woven class is invisible, so it
     * is missing from the class file that the JVM rebuilds for a retransformation.
     */
    private static boolean hasWovenMembers(ClassModel type) {
        for (MethodModel each : type.methods()) {
            if (each.name().startsWith(Marks.PREFIX)) {
                return true;
            }
        }
        return false;
    }

    /** Unless the agent was attached, the application has not started, so unsupported methods can be made to throw. */
    private WeaveResult weaveLoaded(AppLoader appLoader, byte[] classFile) {
        return attached
                ? appLoader.weaver().weaveLoaded(classFile, appLoader.index())
                : appLoader.weaver().weaveLoadedEarly(classFile, appLoader.index());
    }

    /** Weaves a class of the JDK. */
    private byte @Nullable [] weavePlatform(@Nullable Module module, String name, boolean loaded, byte[] classFile) {
        // The JDK has no log of its own, so events go to that of the application.
        ClassLoader loggingLoader = ClassLoader.getSystemClassLoader();
        String refusal = platform.refusal(module);
        if (refusal != null) {
            // Naming the module yields one line for all its classes.
            String what = module == null ? name.replace('/', '.') : module.getName();
            weaveReporter.refused(loggingLoader, what, "left as it was: ".concat(refusal));
            return null;
        }
        weaveReporter.connectLog();
        WeaveResult weaveResult = loaded
                ? platform.weaver().weaveLoaded(classFile, platform.index())
                : platform.weaver().weave(classFile, platform.index());
        weaveReporter.reportProblems(loggingLoader, weaveResult);
        if (weaveResult.classFile() != null) {
            modules.connect(module);
            weaveReporter.woven(loggingLoader, weaveResult.report());
        }
        return weaveResult.classFile();
    }

    private void refuse(@Nullable ClassLoader loader, String name, Throwable failure) {
        try {
            ClassLoader loggingLoader = loader == null ? ClassLoader.getSystemClassLoader() : loader;
            if (isApplication(loader)) {
                appLoaders.of(loggingLoader).leaveUntracked(name);
            }
            weaveReporter.refused(
                    loggingLoader,
                    name.replace('/', '.'),
                    "left as it was, because the weaver failed: " + failure
                            + "; exclude the class, and report this with its class file");
        } catch (Throwable unreported) {
            reportOnStderr(name);
        }
    }

    private static void reportOnStderr(String name) {
        try {
            // The message is a literal, because loading the event classes may fail in the same way.
            System.err.println("reknit: ERROR weaver failed, class loaded unwoven code=AGENT_WEAVER_FAILED class="
                    .concat(name.replace('/', '.')));
        } catch (Throwable unreported) {
            // No means of reporting is left, and the class must still be loaded.
        }
    }

    /** Whether a class is one of Reknit's own: of the modules in this jar, or an annotation. */
    static boolean isReknit(String name) {
        return name.startsWith("dev/reknit/")
                && (name.indexOf('/', "dev/reknit/".length()) < 0
                        || name.startsWith("dev/reknit/preset/")
                        || name.startsWith("dev/reknit/runtime/")
                        || name.startsWith("dev/reknit/aspectj/")
                        || name.startsWith("dev/reknit/weaver/")
                        || name.startsWith("dev/reknit/agent/"));
    }
}
