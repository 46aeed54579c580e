package jakarta.transaction;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Stands in for the one of Jakarta Transactions. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Transactional {
    /** Whether there is a transaction. */
    TxType value() default TxType.REQUIRED;

    /** Some of the types. */
    enum TxType {
        REQUIRED,
        NOT_SUPPORTED,
        NEVER
    }
}
