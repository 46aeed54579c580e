package dev.reknit.weaver.model;

import dev.reknit.weaver.model.CodeUses.Use;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Detects whether the result of a library method depends on the clock or on randomness. Libraries are not woven, so
 * those inputs are not recorded for replay.
 */
public final class LibraryInputs {
    private static final String TIME = "the time";
    private static final String RANDOM_SOURCE = "a random source";

    private static final Set<String> CLOCKS = Set.of(
            "java/lang/System.currentTimeMillis()J",
            "java/lang/System.nanoTime()J",
            "java/time/Clock.millis()J",
            "java/time/Clock.instant()Ljava/time/Instant;",
            "java/time/InstantSource.millis()J",
            "java/time/InstantSource.instant()Ljava/time/Instant;",
            "java/util/Date.<init>()V");

    private static final Set<String> RANDOM_METHODS = Set.of(
            "java/lang/Math.random()D",
            "java/lang/StrictMath.random()D",
            "java/util/UUID.randomUUID()Ljava/util/UUID;",
            "java/util/Collections.shuffle(Ljava/util/List;)V");

    private static final Set<String> GENERATORS = Set.of(
            "java/util/Random",
            "java/util/SplittableRandom",
            "java/util/concurrent/ThreadLocalRandom",
            "java/util/random/RandomGenerator",
            "java/security/SecureRandom");

    private static final Set<String> PROPERTY_READERS = Set.of(
            "java/lang/System.getProperty",
            "java/lang/System.getProperties",
            "java/lang/Boolean.getBoolean",
            "java/lang/Integer.getInteger",
            "java/lang/Long.getLong");

    /** Any use of Kotlin's default random generator reads this field. */
    private static final Use KOTLIN_DEFAULT_RANDOM =
            new Use(true, "kotlin/random/Random", "Default", "Lkotlin/random/Random$Default;");

    /** Prefixes of classes that read the clock only for a hash table, cache or meter, and not for application state. */
    private static final List<String> EXEMPT_PREFIXES = List.of(
            "com/fasterxml/jackson/",
            "tools/jackson/",
            "com/github/benmanes/caffeine/",
            "io/micrometer/",
            "org/apache/commons/lang3/time/DateFormatUtils",
            "org/apache/commons/lang3/time/DateUtils",
            "org/apache/commons/lang3/time/FastDateFormat",
            "kotlin/random/");

    private LibraryInputs() {}

    /**
     * Describes the nondeterministic input that a library call was found to reach; empty if there is none. Randomness
     * is ignored if the caller passes in a generator.
     */
    public static Optional<String> of(ClassIndex index, CodeUses code, Use call) {
        if (call.equals(KOTLIN_DEFAULT_RANDOM)) {
            return Optional.of(RANDOM_SOURCE);
        }
        if (call.isField() || !CallGraph.givesValue(call) || isExempt(call)) {
            return Optional.empty();
        }
        boolean isGivenGenerator = GENERATORS.stream().anyMatch(call.descriptor()::contains);
        for (Use method : CallGraph.behindResult(index, code, call)) {
            for (Use each : code.of(method)) {
                if (isOfTime(each)) {
                    return Optional.of(TIME);
                }
                if (!isGivenGenerator && isRandom(each)) {
                    return Optional.of(RANDOM_SOURCE);
                }
            }
        }
        return Optional.empty();
    }

    /** Like {@link #of}, for a direct use of the JDK. */
    public static Optional<String> ofPlatform(Use use) {
        return isOfTime(use) ? Optional.of(TIME) : Optional.of(RANDOM_SOURCE).filter(_ -> isRandom(use));
    }

    /** Returns whether a method reads system properties. */
    public static boolean isProperty(String owner, String method) {
        return PROPERTY_READERS.contains(owner + "." + method);
    }

    /** Whether a call is exempt. Joda-Time methods that take a time read the clock only if that argument is null. */
    private static boolean isExempt(Use call) {
        return EXEMPT_PREFIXES.stream().anyMatch(call.owner()::startsWith)
                || call.descriptor().contains("Lorg/joda/time/Readable")
                || (call.owner().startsWith("org/joda/") && call.descriptor().startsWith("(Ljava/lang/Object;"));
    }

    private static boolean isOfTime(Use use) {
        return CLOCKS.contains(use.owner() + "." + use.member())
                || (use.owner().startsWith("java/time/") && use.name().equals("now"));
    }

    private static boolean isRandom(Use use) {
        return RANDOM_METHODS.contains(use.owner() + "." + use.member())
                || (GENERATORS.contains(use.owner()) && use.name().startsWith("next"));
    }
}
