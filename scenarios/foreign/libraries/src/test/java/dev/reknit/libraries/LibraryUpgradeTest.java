package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.SlowExcept;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * State that old releases of the libraries have written is read by current ones. The POM lists the releases. The
 * program compares each field with a reference model.
 */
@Tag("integration")
class LibraryUpgradeTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void valuesOfOlderReleases_areRecoveredAndChanged(Program.Way way) throws Exception {
        Program older = Program.withOlderLibraries(way, folder, "upgrade");
        Program newer = new Program(way, folder, "upgrade");

        assertThat(older.run("Upgrade", "write")).containsExactly("88 values");
        assertThat(newer.run("Upgrade", "read")).containsExactly("88 values");
        assertThat(newer.log()).doesNotContain("RECOVERY_");
    }

    @Test
    void replacedFieldsAndConstants_areRejectedWithAdviceThatWorks() throws Exception {
        String former = "private final int cents = 7; private static final Rate FLAT = new Rate();"
                + " public static Rate flat() { return FLAT; } public long cents() { return cents; }";
        String renamed = former.replace("int cents", "int amount").replace("return cents", "return amount");
        assertThat(shop(former, false, "").run("com.acme.Shop")).containsExactly("7 7 0");

        assertThatThrownBy(() -> shop(renamed, false, "").run("com.acme.Shop"))
                .hasMessageContainingAll("[cents]", "former version", "@FormerNames", "as state");
        String annotated = "@FormerNames(\"cents\") " + renamed;
        assertThat(shop(annotated, false, "").run("com.acme.Shop")).containsExactly("7 7 0");
        Project woven = shop(renamed, true, "");
        assertThatThrownBy(() -> woven.run("com.acme.Shop")).hasMessageContaining("acceptLoss = org.rates.Rate.cents");
        woven.options("-Dreknit.store.default.acceptLoss=org.rates.Rate.cents");
        assertThat(woven.run("com.acme.Shop")).containsExactly("7 7 0");
        assertThat(woven.log()).contains("RECOVERY_UNKNOWN_FIELDS", "Rate.cents");

        String rewritten = renamed.replace("FLAT", "STANDARD");
        assertThatThrownBy(() -> shop(rewritten, false, "").run("com.acme.Shop"))
                .hasMessageContainingAll("Rate.FLAT", "former version");
        String move = "if (own != null) { moved = own.cents() + flat.cents(); own = flat = null; }";
        assertThat(shop(former, false, move).run("com.acme.Shop")).containsExactly("null null 14");
        assertThat(shop(rewritten, false, "").run("com.acme.Shop")).containsExactly("null null 14");
    }

    /** Builds a program with a library class. It saves its state only in its first run, or if it has a migration. */
    private Project shop(String members, boolean isState, String migration) throws IOException {
        return new Project(Program.Way.BUILD, folder)
                .module(
                        isState,
                        "package org.rates; public final class Rate { " + members.replace("= 7", "= seven()")
                                + " private static int seven() { return 7; } }")
                .module("""
                        package com.acme;
                        @Checkpointed public class Shop {
                            private org.rates.Rate flat, own;
                            private long moved;
                            private boolean isOpen;
                            @Journaled void work() {
                                if (!isOpen) { flat = org.rates.Rate.flat(); own = new org.rates.Rate(); isOpen = true; }
                                %s
                            }
                            public static void main(String[] arguments) {
                                Shop shop = new Shop();
                                if (!shop.isOpen || %s) shop.work();
                                System.out.println(cents(shop.own) + " " + cents(shop.flat) + " " + shop.moved);
                                Runtime.getRuntime().halt(0);
                            }
                            static Long cents(org.rates.Rate rate) { return rate == null ? null : rate.cents(); }
                        }""".formatted(migration, !migration.isEmpty()));
    }

    /** Its library objects are also in final fields, and contain objects of the application. */
    @Test
    void objectGraphOfOlderReleases_opensAndContinues() throws Exception {
        Program older = Program.withOlderLibraries(Program.Way.BUILD, folder, "libraries", "dependency");
        Program newer = new Program(Program.Way.BUILD, folder, "libraries", "dependency");

        assertThat(older.run("Libraries", "0", "2", "kill")).containsExactly("checked 2");
        assertThat(newer.run("Libraries", "2", "3", "kill")).containsExactly("checked 3");
        assertThat(newer.log()).doesNotContain("RECOVERY_");
    }
}
