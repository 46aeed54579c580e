package dev.reknit.runtime.input;

/** An argument that can be read once only. Used by the attempts of one call, one after another. */
interface Input {
    /** Returns the object that attempts receive: the argument itself, or a wrapper that detects reads. */
    Object given();

    /**
     * Restores the position that the input had before the first attempt.
     *
     * @return false if the position cannot be restored, or cannot be verified
     */
    boolean rewind();
}
