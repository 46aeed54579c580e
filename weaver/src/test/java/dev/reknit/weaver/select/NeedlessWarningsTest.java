package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Fallback;
import dev.reknit.Journaled;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A mistake is reported once, and a change of a copy is not taken for a change of state. */
class NeedlessWarningsTest {
    record Quote(long price) {
        Builder toBuilder() {
            return new Builder().price(price);
        }
    }

    static class Builder {
        private long price;

        Builder price(long value) {
            price = value;
            return this;
        }

        Quote build() {
            return new Quote(price);
        }
    }

    @Checkpointed
    static class Prices {
        private Quote last = new Quote(1);
        private List<Quote> history = new ArrayList<>();

        @Journaled
        @Fallback(fallbackMethod = "changeCopy")
        Quote copying(Quote quote) {
            last = quote;
            return quote;
        }

        @Journaled
        @Fallback(fallbackMethod = "changeThroughGetter")
        Quote writing(Quote quote) {
            last = quote;
            return quote;
        }

        Quote changeCopy(Quote quote) {
            return last.toBuilder().price(0).build();
        }

        Quote changeThroughGetter(Quote quote) {
            history().add(quote);
            return quote;
        }

        List<Quote> history() {
            return history;
        }
    }

    @Resilient
    @Retention(RetentionPolicy.RUNTIME)
    @interface Remote {
        long callTimeout() default 1;
    }

    @Remote
    @Retention(RetentionPolicy.RUNTIME)
    @interface Billing {
        String region() default "";
    }

    interface Invoices {
        @Billing
        void send();
    }

    @Test
    void ignoredAttribute_isReportedForAMethod_butNotForAnElementOfAnAnnotation() {
        assertThat(warnings(Invoices.class, WeaveCode.COMPOSED_ATTRIBUTE_IGNORED))
                .hasSize(1);
        assertThat(warnings(Billing.class, WeaveCode.COMPOSED_ATTRIBUTE_IGNORED))
                .isEmpty();
    }

    @Test
    void fallback_isReportedOnce_andOnlyIfItChangesState() {
        assertThat(problems(Prices.class))
                .filteredOn(each -> each.message().contains("does not cover the fallback"))
                .map(each -> each.member() + " " + each.attribute())
                .containsExactly("writing(NeedlessWarningsTest$Quote) Journaled");
    }

    private static List<Problem> warnings(Class<?> type, WeaveCode code) {
        return problems(type).stream().filter(each -> each.code() == code).toList();
    }

    private static List<Problem> problems(Class<?> type) {
        ClassIndex index = ClassIndex.of(type.getClassLoader());
        byte[] classFile = Objects.requireNonNull(index.read(type.getName().replace('.', '/')));
        return Weaver.standard().weave(classFile, index).report().problems();
    }
}
