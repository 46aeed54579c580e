package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A constant that can change is recovered as a copy. */
class UnequalConstantsTest {
    static final class Role {
        String name;

        Role(String name) {
            this.name = name;
        }
    }

    static final class Price {
        int cents;

        @Override
        public boolean equals(Object other) {
            return other instanceof Price price && price.cents == cents;
        }

        @Override
        public int hashCode() {
            return cents;
        }
    }

    enum Size {
        SMALL
    }

    @Checkpointed
    static class Users {
        static final Role ADMIN = new Role("admin");
        static final Role GUEST = new Role("guest");

        final List<Role> roles = new ArrayList<>();
    }

    @Checkpointed
    static class Orders {
        static final Price FREE = new Price();
        static final Size DEFAULT = Size.SMALL;
        static final Role NEVER_STORED = new Role("clerk");

        final List<Price> prices = new ArrayList<>();
        final List<Size> sizes = new ArrayList<>();
    }

    @Test
    void constantsWithoutEquals_areReportedOnceForEachClass() {
        assertThat(problems(Users.class)).singleElement().satisfies(each -> {
            assertThat(each.code()).isEqualTo(WeaveCode.STATE_CONSTANT_UNEQUAL);
            assertThat(each.line()).contains("Users.ADMIN");
        });
    }

    @Test
    void constantsThatStayEqualOrAreNoState_areNotReported() {
        assertThat(problems(Orders.class)).isEmpty();
    }

    private static List<Problem> problems(Class<?> type) {
        ClassIndex index = ClassIndex.of(type.getClassLoader());
        byte[] classFile = Objects.requireNonNull(index.read(type.getName().replace('.', '/')));
        return Weaver.standard().weave(classFile, index).report().problems().stream()
                .filter(each -> each.code() != null)
                .toList();
    }
}
