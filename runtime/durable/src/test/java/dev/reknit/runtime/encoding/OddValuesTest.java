package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.jdk.LegacySerializer;
import dev.reknit.runtime.encoding.write.ObjectTable;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JDK values that their string form would restore incorrectly or too slowly. */
class OddValuesTest {
    /** A zone whose rules change, as after an update of the time zone database. */
    private static final class MovingZone extends ZoneRulesProvider {
        static final String ID = "Reknit/Moving";

        private int hours = -5;

        @Override
        protected Set<String> provideZoneIds() {
            return Set.of(ID);
        }

        @Override
        protected @Nullable ZoneRules provideRules(String id, boolean forCaching) {
            return forCaching ? null : ZoneOffset.ofHours(hours).getRules();
        }

        @Override
        protected NavigableMap<String, ZoneRules> provideVersions(String id) {
            return new TreeMap<>(Map.of("1", ZoneOffset.ofHours(hours).getRules()));
        }
    }

    private static Saved saved(Object value) {
        return Saved.all(new ObjectTable(), new ArrayList<>(List.of(value)));
    }

    private static Object read(Saved saved) {
        return ((List<?>) Saved.decoding(List.of(saved)).read(1)).get(0);
    }

    @Test
    void appointment_keepsItsLocalTimeWhenTheRulesOfItsZoneChange() {
        MovingZone zone = new MovingZone();
        ZoneRulesProvider.registerProvider(zone);
        LocalDateTime nine = LocalDateTime.of(2030, 5, 1, 9, 0);
        Saved saved = saved(nine.atZone(ZoneId.of(MovingZone.ID)));
        zone.hours = -6;

        ZonedDateTime read = (ZonedDateTime) read(saved);

        assertThat(read.toLocalDateTime()).isEqualTo(nine);
        assertThat(read.getOffset()).isEqualTo(ZoneOffset.ofHours(-6));
    }

    @ParameterizedTest
    @ValueSource(ints = {Year.MIN_VALUE, -1, 0, 9_999, 10_000, Year.MAX_VALUE})
    void monthStoredAsAStringByAnEarlierVersion_isRead(int year) {
        YearMonth month = YearMonth.of(year, 12);
        assertThat(LegacySerializer.yearMonth(month.toString())).isEqualTo(month);
    }

    @Test
    void largeNumber_isStoredInItsBinarySize() {
        BigInteger number = BigInteger.ONE.shiftLeft(3_000_000).subtract(BigInteger.TEN);
        Saved saved = saved(number);
        assertThat(saved.records.stream().mapToInt(each -> each.length).sum()).isLessThan(376_000);
        assertThat(number.equals(read(saved))).isTrue();
    }

    @Test
    void largeBitSet_spansSeveralRecords() {
        BitSet bits = new BitSet();
        bits.set(3, 24_000_000);
        Saved saved = saved(bits);
        assertThat(saved.records).allMatch(each -> each.length <= 1 << 20);
        assertThat(bits.equals(read(saved))).isTrue();
    }
}
