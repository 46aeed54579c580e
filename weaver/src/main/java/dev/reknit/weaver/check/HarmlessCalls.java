package dev.reknit.weaver.check;

import java.util.Set;

/** Methods assumed not to block or call application code, as used in argument checks, messages and logging. */
public final class HarmlessCalls {
    private static final Set<String> CLASSES = Set.of(
            "java/lang/String",
            "java/lang/StringBuilder",
            "java/lang/Boolean",
            "java/lang/Character",
            "java/lang/Byte",
            "java/lang/Short",
            "java/lang/Integer",
            "java/lang/Long",
            "java/lang/Float",
            "java/lang/Double",
            "java/lang/Math",
            "java/lang/System$Logger",
            "java/math/BigDecimal",
            "java/math/BigInteger",
            "java/util/Objects",
            "java/util/UUID",
            "java/util/logging/Logger",
            "org/slf4j/Logger",
            "org/apache/logging/log4j/Logger",
            "org/apache/commons/logging/Log");

    private HarmlessCalls() {}

    public static boolean include(String owner, String name) {
        return CLASSES.contains(owner) || owner.startsWith("java/time/") || name.equals("<init>");
    }
}
