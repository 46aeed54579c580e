package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Assortment;
import com.acme.Assortment.Product;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreCode;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A caller or a getter writes a part outside of calls, while another process changes the same part. */
@ParameterizedClass
@ValueSource(booleans = {true, false})
class OverwrittenEditTest {
    private static final Class<?> ASSORTMENT = WovenClasses.load("StoredAssortment");

    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database).pause();
    private final SharedNode other = new SharedNode(database).pause();
    private final Assortment here;
    private final Assortment there;
    private final Product theirs;
    private final Product tea;

    OverwrittenEditTest(boolean isWoven) {
        there = (Assortment) other.call(() -> Checkpoints.get(ASSORTMENT, "shop"));
        there.create("tea", isWoven, null);
        theirs = there.find("tea");
        here = (Assortment) one.call(() -> Checkpoints.get(ASSORTMENT, "shop"));
        tea = here.find("tea");
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void eachOverwrittenEdit_isReported() {
        for (int i = 1; i <= 3; i++) {
            tea.setPrice(5);
            there.editAndSave(theirs, () -> theirs.tags().add("green"));
            here.save(tea);

            assertThat(there.find("tea").tags()).hasSize(i);
            assertThat(one.events.withCode(StoreCode.CHANGE_AFTER_CLOSE)).hasSize(i);
        }
    }

    /** A rejection would make the caller repeat the edit that another call has already stored. */
    @Test
    void saveAfterAGettersWriteWasOverwritten_isAccepted() {
        tea.setPrice(5);
        tea.tags().add("green");
        there.editAndSave(theirs, () -> theirs.setPrice(2));
        here.create("milk", true, null);
        here.save(tea);

        assertThat(there.find("tea")).hasToString("2 [green] null");
    }
}
