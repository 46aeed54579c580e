package dev.reknit.runtime.durable.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.net.URI;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class VariantTest {
    record Setting(@Nullable Object value) {}

    static final class WithGeneratedId {
        /** As the weaver adds it. */
        static final String reknit$generated = "id";

        final UUID id = UUID.randomUUID();
    }

    private static long variant(@Nullable Object value) {
        return Variant.of(new Setting(value), Setting.class);
    }

    static Stream<IntFunction<@Nullable Object>> settings() {
        return Stream.of(
                i -> (long) -i,
                i -> i == 0 ? null : (Object) 0,
                i -> i == 0 ? "Aa" : "BB",
                i -> BigDecimal.valueOf(i),
                i -> ZoneId.of(i == 0 ? "Europe/Paris" : "Asia/Tokyo"),
                i -> Currency.getInstance(i == 0 ? "EUR" : "JPY"),
                i -> i == 0 ? Locale.FRANCE : Locale.JAPAN,
                i -> Pattern.compile("a", i == 0 ? 0 : Pattern.CASE_INSENSITIVE),
                i -> URI.create("urn:fee:" + i),
                OptionalInt::of,
                Collections::singletonList,
                i -> Collections.singletonMap("zone", List.of(ZoneId.of("UTC+" + (i + 1)))),
                i -> Map.of("currency", Currency.getInstance(i == 0 ? "EUR" : "JPY")));
    }

    @ParameterizedTest
    @MethodSource("settings")
    void settingThatRecoveryKeeps_determinesTheVariant(IntFunction<@Nullable Object> setting) {
        assertThat(variant(setting.apply(0)))
                .isEqualTo(variant(setting.apply(0)))
                .isNotEqualTo(variant(setting.apply(1)));
    }

    @Test
    void valuesThatRecoveryReplaces_leaveTheVariantAlone() {
        assertThat(variant(new ArrayList<>(List.of(1)))).isEqualTo(variant(new ArrayList<>(List.of(2))));
        assertThat(Variant.of(new WithGeneratedId(), WithGeneratedId.class))
                .isEqualTo(Variant.of(new WithGeneratedId(), WithGeneratedId.class));
    }

    @Test
    void objectsThatCannotBeSaved_areIgnored() {
        assertThat(variant(Collections.singletonList(new Thread())))
                .isEqualTo(variant(Collections.singletonList(new Thread())));
    }
}
