package dev.reknit.runtime.encoding;

/**
 * A parameter type in classes that have no {@link dev.reknit.runtime.WeavingFormat}. Without it, reflection on such a
 * class would fail before the class is rejected with the remedy. It is unrelated to {@link
 * dev.reknit.runtime.encoding.types.StateReader}.
 */
final class StateReader {
    private StateReader() {}
}
