package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.StoreBackups;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored store repeats no step until an operator resumes it. */
@Tag("integration")
class RestoredWorkflowTest extends FolderFixture {
    private BackupRepository backups;

    @BeforeEach
    void crashBetweenTwoSteps() {
        backups = BackupRepository.open(root.resolve("backups"));
        open("data/store");
        Ledger ledger = new Ledger();
        ledger.deposit(1);
        script.code = () -> script.pay("a") + script.pay("b");
        StoreFixture.crash(1, true, this::run);
    }

    @AfterEach
    void closeBackups() {
        backups.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"data/store", "new"})
    void restoredStore_startsPaused(String target) throws Exception {
        Backup backup = StoreBackups.backUp(backups, journal(), BackupOptions.DEFAULTS);
        run();
        close();
        try (Folder folder = DiskFolder.open(root.resolve(target))) {
            new StoreRestore(backups, backup.source(), null).replacing(true).all(backup, folder);
        }
        assertPausedUntilResumed(target);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "new"})
    void storeInARestoredFolder_startsPaused(String target) throws Exception {
        Backup backup = backups.backUp(root.resolve("data"), BackupOptions.DEFAULTS);
        run();
        close();
        backups.restore(backup, "", root.resolve(target), true, progress -> {});
        assertPausedUntilResumed(target + "/store");
    }

    @Test
    void storeWithARestoredObject_startsPaused() throws Exception {
        Backup backup = StoreBackups.backUp(backups, journal(), BackupOptions.DEFAULTS);
        close();
        try (Folder folder = DiskFolder.open(root.resolve("data/store"))) {
            new StoreRestore(backups, backup.source(), null)
                    .replacing(true)
                    .one(each -> each.toString().contains("Ledger"), Moment.of(backup), folder);
        }
        assertPausedUntilResumed("data/store");
    }

    private void assertPausedUntilResumed(String folder) throws Exception {
        script.calls.clear();
        for (int start = 0; start < 2; start++) {
            open(folder);
            assertThat(store.isPaused()).isTrue();
            assertThat(store.claim(Set.of("script#1"), 1, true)).isEmpty();
            assertThat(store.claim("script", "k")).isNull();
        }
        store.setPaused(false);
        assertThat(run()).isEqualTo("paid apaid b");
        assertThat(script.calls).containsExactly("pay b");
        assertThat(script.keys).hasSize(2);

        open(folder);
        assertThat(store.isPaused()).isFalse();
        assertThat(events.withCode(WorkflowCode.WORKFLOW_STORE_RESTORED)).hasSize(2);
    }

    @Test
    void runThatStartsAfterTheRestore_isNotPaused() throws Exception {
        restoreTo("new");
        open("new");
        Workflows.start(() -> script.nap("later"));

        open("new");

        assertThat(store.claim(Set.of("script#1", "nap#1"), 9, true))
                .extracting(StoredRun::key)
                .containsExactly("later");
        assertThat(store.isPaused()).isTrue();
        store.setPaused(false);
        assertThat(store.claim(Set.of("script#1"), 9, true))
                .extracting(StoredRun::key)
                .containsExactly("k");
    }

    static final class Parent {
        final List<String> keys = new CopyOnWriteArrayList<>();

        @Workflow
        void start(@Key String key) {
            Workflows.startChild(this::child).await();
        }

        @Workflow
        @Step
        boolean child() {
            return keys.add(Workflows.stepKey());
        }
    }

    @Test
    void childThatARestoredParentStartsAgain_hasTheSameStepKeys() throws Exception {
        Parent parent = new Parent();
        Engines.register(parent);
        StoreFixture.crash(0, true, () -> parent.start("p"));
        Backup backup = StoreBackups.backUp(backups, journal(), BackupOptions.DEFAULTS);
        Workflows.serve(parent);
        parent.start("p");
        close();
        try (Folder folder = DiskFolder.open(root.resolve("new"))) {
            new StoreRestore(backups, backup.source(), null).all(backup, folder);
        }

        open("new");
        store.setPaused(false);
        Workflows.serve(parent);
        parent.start("p");
        assertThat(parent.keys).containsExactly(parent.keys.get(0), parent.keys.get(0));
    }

    @Test
    void restoredStoreWithOnlyEndedRuns_isNotPaused() throws Exception {
        run();
        restoreTo("new");

        open("new");

        assertThat(store.isPaused()).isFalse();
        assertThat(events.withCode(WorkflowCode.WORKFLOW_STORE_RESTORED)).isEmpty();
    }

    @Test
    void endOfTheLastRestoredRun_endsThePause() throws Exception {
        restoreTo("new");
        open("new");

        new Operations(store).abandon("script", "k");

        assertThat(store.isPaused()).isFalse();
    }

    private void restoreTo(String target) throws Exception {
        Backup backup = StoreBackups.backUp(backups, journal(), BackupOptions.DEFAULTS);
        close();
        try (Folder folder = DiskFolder.open(root.resolve(target))) {
            new StoreRestore(backups, backup.source(), null).all(backup, folder);
        }
    }
}
