package dev.reknit.runtime.store;

/**
 * Selects the journal records that a scan decodes. All others are only checked.
 *
 * @param from the first position to decode
 * @param reader receives the decoded records
 * @param secrets the keys, which are requested when the first record is decoded
 */
record RecordSelection(long from, RecordReader reader, StoreEncryption secrets) {
    /** A reading that checks the records, and decodes none. */
    static final RecordSelection NOTHING = of(StoreEncryption.NONE);

    /** Returns a reading that only checks the records, and has the keys of their files. */
    static RecordSelection of(StoreEncryption secrets) {
        return new RecordSelection(Long.MAX_VALUE, (position, type, data) -> {}, secrets);
    }
}
