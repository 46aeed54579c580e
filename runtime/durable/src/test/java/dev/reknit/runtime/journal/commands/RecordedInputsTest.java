package dev.reknit.runtime.journal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The UUIDs of a call are unpredictable, yet the same in each replay and replica. */
class RecordedInputsTest {
    private static final long SEED = 42;

    /** The expected values were computed with Python's hmac module. */
    @Test
    void uuids_areDerivedAsTheFormatSpecifies() {
        RecordedInputs inputs = new RecordedInputs(0, 0, SEED, new UuidSecret(new byte[32]), null);
        assertThat(inputs.nextUuid()).hasToString("fecc5ef0-9c6a-493d-9bd6-45fd2ece6548");
        assertThat(inputs.nextUuid()).hasToString("e732519f-d482-4039-9946-88d634321a90");
        assertThat(inputs.next().nextUuid()).hasToString("d0e5db4b-d4df-4ca3-8c2d-47c2a2075b5f");
    }

    @Test
    void secureRandom_drawsAsTheFormatSpecifies_unlessItIsSeeded() throws Exception {
        SecureRandom plain = SecureRandom.getInstance("SHA1PRNG");
        SecureRandom seeded = new RecordedSecureRandom(SecureRandom.getInstance("SHA1PRNG"), true);
        SecureRandom recorded = new RecordedSecureRandom(new SecureRandom(), true);
        RecordedInputs inputs = new RecordedInputs(0, 0, SEED, new UuidSecret(new byte[32]), null);
        try (var call = CurrentCall.ofThread().repeat(null, inputs, null)) {
            assertThat(HexFormat.of().formatHex(recorded.generateSeed(34)))
                    .isEqualTo("21896aa68dba416d4c646fc6d3e7bedfc421420b67a22da784da050f95f0a5216712");
            assertThat(recorded.nextInt()).isEqualTo(0x657551d8);
            plain.setSeed(SEED);
            seeded.setSeed(SEED);
            assertThat(seeded.nextLong()).isEqualTo(plain.nextLong());
        }
        assertThat(recorded.nextLong()).isNotEqualTo(recorded.nextLong());
    }

    @Test
    void callsWithTheSameRandomNumbers_haveDifferentUuids() {
        RecordedInputs inputs = new RecordedInputs(SEED);
        long number = inputs.numbers().nextLong();
        UUID uuid = inputs.nextUuid();
        assertThat(inputs.renew(SEED).numbers().nextLong()).isEqualTo(number);
        assertThat(inputs.nextUuid()).isNotEqualTo(uuid);
    }

    @Test
    void callWithoutUuids_hasNoSecret() {
        RecordedInputs inputs = new RecordedInputs(SEED);
        inputs.nextUuid();
        inputs.renew(SEED).again().next().nextSeed();
        assertThat(inputs.secretIfUsed()).isNull();
    }

    @Test
    void nestedCallOfAReplica_isReplayedFromEitherEntry() {
        RecordedInputs outer = new RecordedInputs(SEED);
        RecordedInputs primary = outer.again();
        RecordedInputs nested = primary.next();
        UUID uuid = nested.again().nextUuid();
        assertThat(uuid)
                .isEqualTo(outer.again().next().nextUuid())
                .isEqualTo(replayed(outer).next().nextUuid())
                .isEqualTo(replayed(nested).nextUuid())
                .isNotIn(primary.nextUuid(), primary.next().nextUuid());
    }

    @Test
    void entryWithoutASecret_neverGeneratesOne() {
        RecordedInputs old = new RecordedInputs(0, 0, SEED, null, null);
        assertThat(old.again().next().nextUuid()).isEqualTo(old.again().next().nextUuid());
        assertThat(old.secretIfUsed()).isNull();
    }

    private static RecordedInputs replayed(RecordedInputs inputs) {
        return new RecordedInputs(0, 0, inputs.seed(), inputs.secretIfUsed(), null);
    }
}
