package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A durable object has one state, its own, whichever objects refer to it. */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
class ReferencesTest {
    @TempDir
    private Path folder;

    private Run run;

    @BeforeEach
    void begin() {
        run = Run.in(folder);
    }

    private void next(End end) {
        run.end(end);
        run = Run.in(folder);
    }

    private static void prepare() {
        Account account = new Account(1);
        account.deposit(1);
        Customer customer = new Customer("Ann");
        customer.take("rent", account);
        Checkpoints.checkpoint(customer);
        account.deposit(1);
        customer.take("food", account);
    }

    private static void assertRefersTo(Customer customer, Account account) {
        assertThat(customer.main()).isSameAs(account);
        assertThat(customer.account("rent")).isSameAs(account);
        assertThat(customer.account("food")).isSameAs(account);
        assertThat(account.cents()).isEqualTo(2);
        assertThat(account.deposit(1)).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource
    void alreadyConstructedObject_isTheTargetOfTheReference(End end) {
        prepare();
        next(end);
        Account account = new Account(1);
        assertRefersTo(new Customer("Ann"), account);
        run.close();
    }

    @ParameterizedTest
    @EnumSource
    void objectConstructedLater_isTheTargetOfTheReference(End end) {
        prepare();
        next(end);
        Customer customer = new Customer("Ann");
        assertRefersTo(customer, new Account(1));
        run.close();
    }

    @ParameterizedTest
    @EnumSource
    void objectThatNobodyConstructs_isCreatedFromItsKey(End end) {
        prepare();
        next(end);
        Customer customer = new Customer("Ann");
        Account account = customer.main();
        assertThat(account).isNotNull();
        assertRefersTo(customer, account);
        next(end);
        assertThat(new Account(1).cents()).isEqualTo(3);
        run.close();
    }

    @ParameterizedTest
    @EnumSource
    void objectInAFinalField_isNotResetByItsHoldersRecovery(End end) {
        Account account = new Account(1);
        Audit audit = new Audit(account);
        account.deposit(10);
        assertThat(audit.ask()).isEqualTo(10);
        Checkpoints.checkpoint(audit);
        account.deposit(10);
        next(end);
        Account again = new Account(1);
        Audit auditAgain = new Audit(again);
        assertThat(again.cents()).isEqualTo(20);
        assertThat(auditAgain.ask()).isEqualTo(20);
        assertThat(auditAgain.asked()).isEqualTo(2);
        run.close();
    }
}
