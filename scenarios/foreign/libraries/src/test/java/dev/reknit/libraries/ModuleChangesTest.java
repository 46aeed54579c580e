package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.SlowExcept;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes and transient fields of objects whose classes are in an unwoven module. */
@Tag("integration")
class ModuleChangesTest {
    private static final String MAIN = "com.acme.Shop";

    private static final String ORDER = """
            package com.acme.domain;
            public class Order implements java.io.Serializable {
                private final List<Line> lines = new ArrayList<>();
                private int total;
                private transient String text;

                public void add(int amount) {
                    lines.add(new Line(this));
                    total += amount;
                }

                @Override public String toString() {
                    text = total + " " + lines.stream().allMatch(each -> each.order == this);
                    return text;
                }

                private static class Line implements java.io.Serializable {
                    private MODIFIER Order order;
                    Line(Order order) { this.order = order; }
                }
            }""";

    private static final String SHOP = """
            package com.acme;
            @Checkpointed
            public class Shop {
                private final List<Cart> carts = new ArrayList<>();
                private int calls;

                @Journaled Cart open() {
                    if (carts.isEmpty()) carts.add(new Cart());
                    return carts.get(0);
                }

                @Journaled void count() { calls++; }

                public static void main(String[] arguments) {
                    Shop shop = new Shop();
                    Cart cart = shop.open();
                    shop.count();
                    cart.add(5);
                    shop.count();
                    System.out.println(cart);
                    shop.count();
                    Runtime.getRuntime().halt(0);
                }
            }

            class Cart {
                private final com.acme.domain.Order order = new com.acme.domain.Order();
                void add(int amount) { order.add(amount); }
                @Override public String toString() { return order.toString(); }
            }""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void changeOutsideOfCalls_isSaved_andALostBackReferenceIsReported(Program.Way way) throws Exception {
        assertThatThrownBy(() -> project(way, "wrong", "transient").run(MAIN))
                .hasMessageContaining("Shop.carts[0].order.lines[0].order is transient")
                .hasMessageContaining("Remove transient");

        Project fixed = project(way, "fixed", "");
        assertThat(fixed.run(MAIN)).containsExactly("5 true");
        assertThat(fixed.run(MAIN)).containsExactly("10 true");
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void finalFieldOfAnotherModule_isRecovered(Program.Way way) throws Exception {
        Project project = numbered(way);
        assertThat(project.run(MAIN, "101")).containsExactly("101 1");
        assertThat(project.run(MAIN, "501")).containsExactly("101 2");
    }

    private Project numbered(Program.Way way) throws IOException {
        return new Project(way, folder).module("""
                        package com.acme.domain;
                        public class Header {
                            private final String number;
                            private int revision;
                            public Header(String number) { this.number = number; }
                            public String revise() { return number + " " + ++revision; }
                        }""").module("""
                        package com.acme;
                        @Checkpointed(recoverFinals = true)
                        public class Shop {
                            private final com.acme.domain.Header header;
                            Shop(String number) { header = new com.acme.domain.Header(number); }
                            @Journaled String revise() { return header.revise(); }
                            public static void main(String[] arguments) {
                                System.out.println(new Shop(arguments[0]).revise());
                                Runtime.getRuntime().halt(0);
                            }
                        }""");
    }

    private Project project(Program.Way way, String name, String modifier) throws IOException {
        return new Project(way, folder.resolve(name))
                .module(ORDER.replace("MODIFIER", modifier))
                .module(SHOP);
    }
}
