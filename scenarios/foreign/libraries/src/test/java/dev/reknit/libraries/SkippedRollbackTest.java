package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A failed journaled call has used an unwoven part of an object that it has not locked, while another thread used that
 * object. An error is logged only if a change of the failed call stays.
 */
@Tag("integration")
class SkippedRollbackTest {
    @Test
    void changeThatStays_isLoggedAsAnError(@TempDir Path folder) throws Exception {
        Project project = new Project(Way.BUILD, folder)
                .unverified()
                .module(
                        "package org.parts; public class Order { public int paid; public void pay(int n) { paid += n; } }")
                .module("""
                        package com.acme;
                        import org.parts.Order;
                        public class Main {
                            static final Till TILL = new Till();
                            static void fail(Order order, int cents, Runnable meanwhile) {
                                try { TILL.pay(order, cents, meanwhile); } catch (ArithmeticException expected) { }
                                System.out.println(order.paid);
                            }
                            public static void main(String[] arguments) {
                                Shop shop = new Shop();
                                shop.add();
                                fail(shop.first(), 5, () -> { });
                                fail(shop.first(), 0, shop::add);
                                fail(shop.first(), 0, shop::payFirst);
                                fail(shop.first(), 0, () -> shop.pay(shop.first()));
                                System.err.println("only correct calls so far");
                                fail(shop.first(), 7, shop::add);
                            }
                        }
                        @Checkpointed class Till {
                            private int calls;
                            @Journaled void pay(Order order, int cents, Runnable meanwhile) {
                                calls++;
                                order.pay(cents);
                                CompletableFuture.runAsync(meanwhile).join();
                                throw new ArithmeticException();
                            }
                        }
                        @Checkpointed class Shop {
                            private final List<Order> orders = new ArrayList<>();
                            @Journaled void add() { orders.add(new Order()); }
                            @Journaled void pay(Order order) { order.pay(1); }
                            @Journaled void payFirst() { orders.get(0).pay(1); }
                            Order first() { return orders.get(0); }
                        }
                        """);

        assertThat(project.runDespiteErrors("com.acme.Main")).containsExactly("0", "0", "1", "2", "9");
        assertThat(project.log())
                .containsOnlyOnce("PART_NOT_ROLLED_BACK")
                .containsSubsequence(
                        "PART_USED_CONCURRENTLY",
                        "only correct calls so far",
                        "PART_NOT_ROLLED_BACK class=org.parts.Order");
    }
}
