package dev.reknit.scenarios.shape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import dev.reknit.scenarios.Script;
import dev.reknit.scenarios.durable.End;
import dev.reknit.scenarios.durable.Playlist;
import dev.reknit.scenarios.durable.Run;
import dev.reknit.testkit.ReknitTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Policies take effect in classes with flexible constructors, module imports, patterns and sequenced collections. */
@ReknitTest
class Java25Test {
    @Test
    void retriedCalls_applyTheirChangesOnce() {
        Java25 shop = new Java25();

        shop.apply(new Java25.Delivery("rice", 5), Script.failing(2));
        shop.apply(new Java25.Delivery("tea", 2), Script.failing(1));
        shop.apply(new Java25.Sale("Ada"), Script.failing(2));

        assertThat(shop).hasToString("{tea=2, rice=5} [Ada], from 10 changes to 13 changes");
    }

    @Test
    void failedCalls_changeNothing() {
        Java25 shop = new Java25();
        shop.apply(new Java25.Delivery("rice", 5), Script.failing(0));

        assertThatThrownBy(() -> shop.apply(new Java25.Delivery("salt", 1), Script.failingAlways()));
        assertThatThrownBy(() -> shop.apply(new Java25.Sale("Ada"), Script.failingAlways()));

        assertThat(shop).hasToString("{rice=5, salt=1} [], from 10 changes to 11 changes");
    }

    @ParameterizedTest
    @EnumSource
    @BeforeLoading(BeforeLoading.DURABLE)
    @OwnWeaver(OwnWeaver.DURABLE)
    void durableObject_isRolledBackAndRecovered(End end, @TempDir Path folder) {
        Run first = Run.in(folder);
        Playlist playlist = new Playlist();
        assertThatThrownBy(() -> playlist.handle(new Playlist.DropLast())).isInstanceOf(IllegalStateException.class);
        playlist.handle(new Playlist.Next("second"));
        playlist.handle(new Playlist.Next("third"));
        playlist.handle(new Playlist.DropLast());
        first.end(end);

        try (Run _ = Run.in(folder)) {
            assertThat(new Playlist()).hasToString("[third, second] 103");
        }
    }
}
