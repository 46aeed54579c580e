package dev.reknit.weaver.track;

import dev.reknit.weaver.model.CodeUses.Use;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Redirects calls for the time, random values, and the default locale or zone to
 * {@link dev.reknit.runtime.journal.commands.InputHooks}, so that a replayed call gets the same values as the original.
 * A static call is replaced by another static call, and a no-argument constructor by one that takes a seed or a time.
 * Method references are redirected in the same way.
 */
final class RecordedCalls extends MethodVisitor {
    /** The extra stack slots for a seed. */
    private static final int STACK = 2;

    private static final String CLOCK = "java/time/Clock";
    /** The classes whose replaced methods read the default locale or time zone. */
    private static final Set<String> LOCALE_OR_ZONE_READERS =
            Set.of("java/lang/String", "java/time/ZoneId", "java/util/TimeZone", "java/util/Locale");
    /** The static methods to replace, by owner, name and descriptor, with the names of their replacements. */
    private static final Map<String, String> STATIC = new HashMap<>();

    /** The instance methods to replace. A replacement takes the receiver as its first argument. */
    private static final Map<String, String> VIRTUAL = Map.of(
            "java/lang/String.toUpperCase()Ljava/lang/String;", "toUpperCase",
            "java/lang/String.toLowerCase()Ljava/lang/String;", "toLowerCase",
            "java/lang/String.formatted([Ljava/lang/Object;)Ljava/lang/String;", "format");

    private static final Map<String, Creation> CREATIONS = Map.of(
            "java/util/Random", new Creation("seed", "newRandom"),
            "java/util/SplittableRandom", new Creation("seed", "newSplittableRandom"),
            "java/util/Date", new Creation("currentTimeMillis", "newDate"));

    static {
        addStaticReplacement("java/lang/System", "currentTimeMillis", "currentTimeMillis", "()J");
        addStaticReplacement("java/lang/System", "nanoTime", "nanoTime", "()J");
        addStaticReplacement("java/lang/Math", "random", "random", "()D");
        addStaticReplacement("java/lang/StrictMath", "random", "random", "()D");
        addStaticReplacement("java/util/UUID", "randomUUID", "randomUUID", "()Ljava/util/UUID;");
        addStaticReplacement("java/util/Collections", "shuffle", "shuffle", "(Ljava/util/List;)V");
        addStaticReplacement("java/time/ZoneId", "systemDefault", "zoneId", "()Ljava/time/ZoneId;");
        addStaticReplacement("java/util/TimeZone", "getDefault", "timeZone", "()Ljava/util/TimeZone;");
        addStaticReplacement("java/util/Locale", "getDefault", "locale", "()Ljava/util/Locale;");
        addStaticReplacement(
                "java/util/Locale", "getDefault", "locale", "(Ljava/util/Locale$Category;)Ljava/util/Locale;");
        addStaticReplacement(
                "java/lang/String", "format", "format", "(Ljava/lang/String;[Ljava/lang/Object;)Ljava/lang/String;");
        addStaticReplacement("java/time/Instant", "now", "instantNow", "()Ljava/time/Instant;");
        for (String each : List.of(
                "LocalDate",
                "LocalTime",
                "LocalDateTime",
                "ZonedDateTime",
                "OffsetDateTime",
                "OffsetTime",
                "Year",
                "YearMonth",
                "MonthDay")) {
            String type = "java/time/" + each;
            String to = Character.toLowerCase(each.charAt(0)) + each.substring(1) + "Now";
            addStaticReplacement(type, "now", to, "()L" + type + ";");
            addStaticReplacement(type, "now", to, "(Ljava/time/ZoneId;)L" + type + ";");
        }
        for (String each :
                List.of("", "Ljava/util/TimeZone;", "Ljava/util/Locale;", "Ljava/util/TimeZone;Ljava/util/Locale;")) {
            addStaticReplacement("java/util/Calendar", "getInstance", "calendar", "(" + each + ")Ljava/util/Calendar;");
        }
    }

    /**
     * The replacements for creating instances of a class.
     *
     * @param argument the method that supplies the argument for the constructor that takes a {@code long}
     * @param whole the factory method, for method references
     */
    private record Creation(String argument, String whole) {}

    RecordedCalls(MethodVisitor next) {
        super(OpenedClassReader.ASM_API, next);
    }

    private static void addStaticReplacement(String owner, String name, String replacementName, String descriptor) {
        STATIC.put(owner + "." + name + descriptor, replacementName);
    }

    /** Returns whether this visitor rewrites a call. */
    static boolean replaces(Use call) {
        if (SecureRandoms.concerns(call)) {
            return true;
        }
        return !call.isField()
                && (replacement(call.owner(), call.name(), call.descriptor()) != null
                        || creation(call.owner(), call.name(), call.descriptor()) != null
                        || VIRTUAL.containsKey(call.owner() + "." + call.member())
                        || clockReadBy(Opcodes.INVOKESTATIC, call.owner(), call.name(), call.descriptor()) != null
                        || clockReadBy(Opcodes.INVOKEVIRTUAL, call.owner(), call.name(), call.descriptor()) != null);
    }

    /** Returns whether a rewritten call only reads the default time zone or locale, which seldom change. */
    static boolean readsOnlyLocaleOrZone(Use call) {
        return LOCALE_OR_ZONE_READERS.contains(call.owner());
    }

    private static @Nullable String replacement(String owner, String name, String descriptor) {
        return STATIC.get(owner + "." + name + descriptor);
    }

    private static @Nullable Creation creation(String owner, String name, String descriptor) {
        return name.equals("<init>") && descriptor.equals("()V") ? CREATIONS.get(owner) : null;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        // A call that reads a clock stays as it is, but the clock is first passed through the runtime.
        String clock = clockReadBy(opcode, owner, name, descriptor);
        if (clock != null) {
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC, Names.RECORDED, "clock", "(L" + clock + ";)L" + clock + ";", false);
        }
        String replacementName = opcode == Opcodes.INVOKESTATIC ? replacement(owner, name, descriptor) : null;
        Creation creation = creation(owner, name, descriptor);
        String virtual = opcode == Opcodes.INVOKEVIRTUAL ? VIRTUAL.get(owner + "." + name + descriptor) : null;
        if (virtual != null) {
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC, Names.RECORDED, virtual, withReceiverParameter(owner, descriptor), false);
        } else if (replacementName != null) {
            super.visitMethodInsn(opcode, Names.RECORDED, replacementName, descriptor, false);
        } else if (creation != null) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, Names.RECORDED, creation.argument(), "()J", false);
            super.visitMethodInsn(opcode, owner, name, "(J)V", false);
        } else {
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }
    }

    /** Returns the type of the clock on top of the stack if the call reads the time from it; otherwise null. */
    private static @Nullable String clockReadBy(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.INVOKESTATIC) {
            return name.equals("now") && owner.startsWith("java/time/") && descriptor.startsWith("(L" + CLOCK + ";)")
                    ? CLOCK
                    : null;
        }
        boolean isClock = owner.equals(CLOCK) || owner.equals("java/time/InstantSource");
        return isClock && opcode != Opcodes.INVOKESPECIAL && (name.equals("millis") || name.equals("instant"))
                ? owner
                : null;
    }

    private static String withReceiverParameter(String owner, String descriptor) {
        return "(L" + owner + ";" + descriptor.substring(1);
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        Object[] replaced = arguments.clone();
        for (int i = 0; i < replaced.length; i++) {
            if (replaced[i] instanceof Handle handle) {
                replaced[i] = replaced(handle);
            }
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, replaced);
    }

    /** Returns the target that a method reference must have instead of the given one. */
    private static Handle replaced(Handle handle) {
        String owner = handle.getOwner();
        String name = handle.getName();
        String descriptor = handle.getDesc();
        if (handle.getTag() == Opcodes.H_INVOKESTATIC) {
            String replacementName = replacement(owner, name, descriptor);
            if (replacementName != null) {
                return recordedMethod(replacementName, descriptor);
            }
        } else if (handle.getTag() == Opcodes.H_INVOKEVIRTUAL) {
            String replacementName = VIRTUAL.get(owner + "." + name + descriptor);
            if (replacementName != null) {
                return recordedMethod(replacementName, withReceiverParameter(owner, descriptor));
            }
        } else if (handle.getTag() == Opcodes.H_NEWINVOKESPECIAL) {
            Creation creation = creation(owner, name, descriptor);
            if (creation != null) {
                return recordedMethod(creation.whole(), "()L" + owner + ";");
            }
        }
        return SecureRandoms.replaced(handle);
    }

    private static Handle recordedMethod(String name, String descriptor) {
        return new Handle(Opcodes.H_INVOKESTATIC, Names.RECORDED, name, descriptor, false);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK, maxLocals);
    }
}
