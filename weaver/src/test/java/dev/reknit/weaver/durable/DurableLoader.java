package dev.reknit.weaver.durable;

import dev.reknit.weaver.WeaveResult;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.track.Survey;
import dev.reknit.weaver.track.TrackingDecisions;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Reloads a class and its nested classes, woven as in a build, which surveys all classes first. */
final class DurableLoader extends ClassLoader {
    private final String root;
    private final ClassIndex index;
    private final Weaver weaver;
    private final UnaryOperator<byte[]> afterwards;
    private final Map<String, ClassReport> reports = new HashMap<>();

    DurableLoader(Class<?> root, UnaryOperator<byte[]> afterwards) {
        super(DurableLoader.class.getClassLoader());
        this.root = root.getName();
        this.index = ClassIndex.of(getParent());
        this.weaver = Weaver.standard().with(TrackingDecisions.ofAll(index));
        this.afterwards = afterwards;
        Survey survey = weaver.survey(index);
        for (Class<?> each : root.getDeclaredClasses()) {
            survey.add(index.read(each.getName().replace('.', '/')));
        }
        survey.finish();
    }

    /** Returns the weave report of a class. */
    ClassReport report(String name) {
        return reports.get(root + "$" + name);
    }

    Class<?> nested(String name) throws ClassNotFoundException {
        return loadClass(root + "$" + name);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            boolean own = (name.equals(root) || name.startsWith(root + "$")) && !name.endsWith("$Book");
            if (loaded == null && own) {
                byte[] classFile = index.read(name.replace('.', '/'));
                WeaveResult weaveResult = weaver.weave(classFile, index);
                reports.put(name, weaveResult.report());
                byte[] woven = weaveResult.classFile() == null ? classFile : afterwards.apply(weaveResult.classFile());
                return defineClass(name, woven, 0, woven.length);
            }
            return loaded == null ? super.loadClass(name, resolve) : loaded;
        }
    }
}
