package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.jdk.BuiltIns;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Asks the runtime's serializers which types of the JDK can be saved. It loads classes of the JDK, but no others. */
final class JdkTypes {
    /**
     * The types for which release 965233e2 selected replay. A class with such a field may work by replay, so it never
     * fails the build for an unsupported type. The list is frozen, and says nothing about what can be saved.
     */
    private static final Pattern ONCE_REPLAYED = Pattern.compile(
            "L(java/(net/(URL|Inet\\w*Address)|nio/\\w+Buffer|lang/Class|sql/(?!(Date|Time|Timestamp|JDBCType)[;<])\\w+"
                    + "|security/SecureRandom|util/(\\w*Calendar|TimeZone|Properties|WeakHashMap"
                    + "|concurrent/(\\w*Blocking\\w+|atomic/(Atomic\\w+Array|Atomic\\w+Reference|DoubleAdder)))))[;<]");

    private JdkTypes() {}

    /** Returns whether no object of a declared type can be saved. False for a type that this JDK lacks. */
    static boolean isUnsupported(String name) {
        Class<?> type = load(name);
        return type != null
                && (!Serializers.canHoldSaved(type)
                        || (ONCE_REPLAYED.matcher("L" + name + ";").matches() && lacksSerializer(name)));
    }

    /** Returns whether a name is that of a concrete JDK class whose objects cannot be rolled back. */
    static boolean isUncapturable(String name) {
        Class<?> type = RawClassFile.isPlatform(name) ? load(name) : null;
        return type != null && !Modifier.isAbstract(type.getModifiers()) && CapturableTypes.isRefused(type);
    }

    /** Returns whether the type of a field selected replay in release 965233e2. */
    static boolean onceSelectedReplay(FieldModel field) {
        return !replayed(field).isEmpty();
    }

    /** Returns whether a field has one of the {@link #ONCE_REPLAYED} types, and that type still lacks a serializer. */
    static boolean isRestoredOnlyByReplay(FieldModel field) {
        return replayed(field).stream().anyMatch(each -> lacksSerializer(each.group(1)));
    }

    private static List<MatchResult> replayed(FieldModel field) {
        return ONCE_REPLAYED
                .matcher(field.descriptor() + field.signature())
                .results()
                .toList();
    }

    private static boolean lacksSerializer(String name) {
        Class<?> type = load(name);
        return type == null || !(type.isEnum() || BuiltIns.hasSubtype(type));
    }

    private static @Nullable Class<?> load(String name) {
        try {
            return Class.forName(Display.dotted(name), false, ClassLoader.getPlatformClassLoader());
        } catch (ClassNotFoundException | LinkageError absent) {
            return null;
        }
    }
}
