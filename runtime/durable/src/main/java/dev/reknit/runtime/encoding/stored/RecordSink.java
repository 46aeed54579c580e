package dev.reknit.runtime.encoding.stored;

/** Receives the records of an encoded graph. */
public interface RecordSink {
    /** The type of a record with class descriptors. It precedes the records with objects of those classes. */
    int CLASSES = 2;

    /** The type of a record with objects, or changes of objects. */
    int OBJECTS = 3;

    /**
     * The type of a record with a leading chunk of the next {@link #OBJECTS} record, which would be too long otherwise.
     */
    int BEGINNING = 4;

    /**
     * Receives a record.
     *
     * @param type {@link #CLASSES}, {@link #OBJECTS} or {@link #BEGINNING}
     * @param bytes a buffer that starts with the record, and is reused afterwards
     * @param length the length of the record
     */
    void record(int type, byte[] bytes, int length);
}
