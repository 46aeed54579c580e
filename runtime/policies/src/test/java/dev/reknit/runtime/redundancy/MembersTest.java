package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The instances of a redundant field follow the lines of a file, or the addresses of a host. */
class MembersTest {
    private final World world = new World();

    @TempDir
    Path folder;

    @AfterEach
    void unbind() {
        world.close();
    }

    private static final class Service {
        private final Members<Responder> mirrors;

        @Redundant(from = "mirrors")
        @Idempotent
        final Mirror mirror =
                (Mirror) RedundantField.create(MethodHandles.lookup(), "mirror").instance(this);

        Service(Members<Responder> mirrors) {
            this.mirrors = mirrors;
        }
    }

    @Test
    void fileChanges_instancesJoinAndLeave() throws IOException {
        Path file = Files.writeString(folder.resolve("mirrors"), "# ours\n north \n\nsouth\n");
        Members<Responder> members = Members.ofFile(file, Responder::new);
        Service service = new Service(members);
        assertThat(service.mirror.fetch("x")).isEqualTo("north");
        Responder south = members.current().get(1);
        world.log();

        Files.writeString(file, "south\neast\n");
        assertThat(service.mirror.fetch("x")).as("not read for each call").isEqualTo("north");
        world.time.advanceMillis(10_000);
        service.mirror.fetch("x");
        world.time.advanceMillis(0);
        assertThat(service.mirror.fetch("x")).isEqualTo("south");
        assertThat(members).first().isSameAs(south);
        assertThat(world.log())
                .containsExactly("code=POOL_CHANGED source=" + file + " joined=[east] left=[north] instances=2");
    }

    @Test
    void fileIsGone_instancesStayAndItIsReadAgain() throws IOException {
        Path file = Files.writeString(folder.resolve("mirrors"), "north");
        Service service = new Service(Members.ofFile(file, Responder::new));
        service.mirror.fetch("x");
        world.log();
        Files.delete(file);
        world.time.advanceMillis(10_000);
        service.mirror.fetch("x");
        world.time.advanceMillis(0);
        assertThat(world.log())
                .containsExactly(
                        "code=POOL_UNREAD source=" + file + " failure=java.nio.file.NoSuchFileException: " + file);
        assertThat(service.mirror.fetch("x")).isEqualTo("north");
        Files.writeString(file, "south");
        world.time.advanceMillis(10_000);
        service.mirror.fetch("x");
        world.time.advanceMillis(0);
        assertThat(service.mirror.fetch("x")).isEqualTo("south");
    }

    @Test
    void neverRead_callSaysWhyAndTheNextTriesAgain() throws IOException {
        Path file = folder.resolve("mirrors");
        Service service = new Service(Members.ofFile(file, Responder::new));
        assertThatThrownBy(() -> service.mirror.fetch("x"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith(file + " returned no instances: ");
        Files.writeString(file, "north");
        assertThat(service.mirror.fetch("x")).isEqualTo("north");
    }

    @Test
    void host_givesAnInstanceForEachAddress() {
        Members<InetAddress> members = Members.ofHost("127.0.0.1", address -> address);
        assertThat(members)
                .singleElement()
                .satisfies(each -> assertThat(each.isLoopbackAddress()).isTrue());
        assertThat(members).hasToString("Members[127.0.0.1]");
    }

    @Test
    void nameServerRotates_theOrderStays() throws IOException {
        InetAddress one = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        InetAddress other = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) 200});

        assertThat(Members.sorted(other, one))
                .isEqualTo(Members.sorted(one, other))
                .containsExactly(one, other);
    }
}
