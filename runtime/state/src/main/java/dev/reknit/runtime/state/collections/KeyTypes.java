package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.CopyRules;

/**
 * Recognizes keys whose hash code or order never changes, but which {@link CopyRules#isStable} rejects: {@linkplain CopyRules#isRecordOfValues records} of
 * immutable values, and objects that are hashed by identity. A map with such keys can log single changes instead of
 * being copied whole.
 *
 * <p>Calls that recovery replays (command logging) still copy such a map. A replay is checked against a stored hash of
 * the call's undo log, so the entries must be the same as in the release that stored the hash.
 */
final class KeyTypes {
    private static final ClassValue<Boolean> BY_IDENTITY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("hashCode").getDeclaringClass() == Object.class
                        && type.getMethod("equals", Object.class).getDeclaringClass() == Object.class;
            } catch (NoSuchMethodException | LinkageError unknown) {
                return false;
            }
        }
    };

    private KeyTypes() {}

    static boolean hasIdentityHash(Object key) {
        return BY_IDENTITY.get(key.getClass());
    }
}
