package com.acme.matrix;

import dev.reknit.Hedge;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/**
 * Classes that have {@code @Hedge} in each possible position. It is tested alone, since it changes the attempts that
 * other policies see.
 */
public final class Hedges {
    private Hedges() {}

    /** Has the policy on the methods that the test calls. */
    public static class OnMethod implements Cell {
        @Hedge(delay = 20)
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Hedge(delay = 20)
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Has the policy on private methods, which the public ones call. */
    public static final class Hidden implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return hidden(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return hiddenLater(body);
        }

        @Hedge(delay = 20)
        private String hidden(Callable<String> body) throws Exception {
            return body.call();
        }

        @Hedge(delay = 20)
        private CompletionStage<String> hiddenLater(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Has the policy on static methods, which the instance methods call. */
    public static final class Shared implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return shared(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return sharedLater(body);
        }

        @Hedge(delay = 20)
        static String shared(Callable<String> body) throws Exception {
            return body.call();
        }

        @Hedge(delay = 20)
        static CompletionStage<String> sharedLater(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Has the policy on generic methods. */
    public static final class Generic implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return any(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return anyLater(body);
        }

        @Hedge(delay = 20)
        public <T> T any(Callable<T> body) throws Exception {
            return body.call();
        }

        @Hedge(delay = 20)
        public <T, S extends CompletionStage<T>> CompletionStage<T> anyLater(Callable<S> body) throws Exception {
            return body.call();
        }
    }

    /** Has the policy both on an overriding method and on the superclass method that it calls. */
    public static final class Twice extends OnMethod {
        @Hedge(delay = 20)
        @Override
        public String call(Callable<String> body) throws Exception {
            return super.call(body);
        }

        @Hedge(delay = 20)
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return super.later(body);
        }
    }

    /** Declares the policy on abstract methods. */
    public abstract static class Bodiless implements Cell {
        @Hedge(delay = 20)
        @Override
        public abstract String call(Callable<String> body) throws Exception;

        @Hedge(delay = 20)
        @Override
        public abstract CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception;
    }

    /** Inherits the policy from abstract methods of its superclass. */
    public static final class OfBodiless extends Bodiless {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Declares the policy on interface methods. */
    public interface Contract {
        @Hedge(delay = 20)
        String call(Callable<String> body) throws Exception;

        @Hedge(delay = 20)
        CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception;
    }

    /** Inherits the policy from interface methods. */
    public static final class OfContract implements Contract, Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Declares the policy on the methods of a generic interface. */
    public interface GenericContract<P, L> {
        @Hedge(delay = 20)
        String call(P body) throws Exception;

        @Hedge(delay = 20)
        CompletionStage<String> later(L body) throws Exception;
    }

    /** Inherits the policy from the methods of a generic interface, which it implements through bridge methods. */
    public static final class OfGenericContract
            implements GenericContract<Callable<String>, Callable<CompletionStage<String>>>, Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Has the policy on the class itself. */
    @Hedge(delay = 20)
    public static class OnClass implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Has the policy only through its superclass. */
    public static class Inherited extends OnClass {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Returns an instance of an anonymous class that inherits the policy from its superclass. */
    public static Cell anonymous() {
        return new OnClass() {
            @Override
            public String call(Callable<String> body) throws Exception {
                return body.call();
            }

            @Override
            public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
                return body.call();
            }
        };
    }

    /** Inherits the policy from its superclass, and calls the superclass methods from its overrides. */
    public static final class Deep extends OnClass {
        @Override
        public String call(Callable<String> body) throws Exception {
            return super.call(body);
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return super.later(body);
        }
    }

    /** Declares the policy for its implementations. */
    @Hedge(delay = 20)
    public interface Api {}

    /** Inherits the policy from an annotated interface. */
    public static final class OfApi implements Api, Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** A record that inherits the policy from an annotated interface. */
    public record OfRecord(String name) implements Api, Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** A record that is annotated with the policy. */
    @Hedge(delay = 20)
    public record Record(String name) implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** An enum whose policy applies to the body of its constant. */
    @Hedge(delay = 20)
    public enum Constant implements Cell {
        /** The only constant. */
        ONE {
            @Override
            public String call(Callable<String> body) throws Exception {
                return body.call();
            }

            @Override
            public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
                return body.call();
            }
        }
    }

    /** An interface whose policy applies to its own default methods. */
    @Hedge(delay = 20)
    public interface WithBodies extends Cell {
        @Override
        default String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        default CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Inherits the default methods and overrides none of them. */
    public static final class OfWithBodies implements WithBodies {}

    /** A custom annotation that carries the policy. */
    @Hedge(delay = 20)
    @Retention(RetentionPolicy.RUNTIME)
    public @interface SlowCall {}

    /** Carries the policy through another custom annotation. */
    @SlowCall
    @Retention(RetentionPolicy.RUNTIME)
    public @interface PartnerCall {}

    /** Gets the policy from a custom annotation on its methods. */
    public static final class OfOwn implements Cell {
        @SlowCall
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @SlowCall
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Gets the policy through two levels of custom annotations on its methods. */
    public static final class OfDeeper implements Cell {
        @PartnerCall
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @PartnerCall
        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Gets the policy from a custom annotation on the class. */
    @SlowCall
    public static class OfOwnOnClass implements Cell {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }

    /** Gets the policy from a custom annotation on its superclass. */
    public static final class OfOwnOnSuperclass extends OfOwnOnClass {
        @Override
        public String call(Callable<String> body) throws Exception {
            return body.call();
        }

        @Override
        public CompletionStage<String> later(Callable<CompletionStage<String>> body) throws Exception {
            return body.call();
        }
    }
}
