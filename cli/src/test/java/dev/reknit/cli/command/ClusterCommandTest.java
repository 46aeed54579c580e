package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Shelf;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.store.ClusterMXBean;
import dev.reknit.runtime.store.MemberStatus;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How {@code reknit cluster} calls an application's bean and presents its answers. */
@Timeout(120)
@Tag("integration")
class ClusterCommandTest {
    /** An application whose bean knows two members, and rejects each action with its name. */
    public static void main(String[] unused) throws Exception {
        Object bean = Proxy.newProxyInstance(
                ClusterMXBean.class.getClassLoader(),
                new Class<?>[] {ClusterMXBean.class},
                (proxy, method, arguments) -> {
                    if (method.getReturnType() == boolean.class) {
                        return method.getName().equals("isHealthy");
                    } else if (method.getName().equals("getProblem")) {
                        return "it lags";
                    } else if (!method.getName().equals("getMembers")) {
                        throw new IllegalStateException("No " + method.getName() + " " + Arrays.toString(arguments));
                    }
                    return List.of(
                            new MemberStatus("a", "one:1", MemberStatus.Role.LEADER, 3, 80, 0, ""),
                            new MemberStatus("b", "two:2", MemberStatus.Role.UNREACHABLE, -1, -1, -1, "no answer"));
                });
        ManagementFactory.getPlatformMBeanServer()
                .registerMBean(bean, new ObjectName("dev.reknit:type=Cluster,name=\"default\""));
        System.out.println("ready");
        System.in.read();
    }

    @Test
    void members_areShown_andActionsPassedOn() throws Exception {
        Process program = ChildJvm.java().main(getClass()).start();
        try {
            assertThat(program.inputReader().readLine()).isEqualTo("ready");
            long pid = program.pid();
            var shown = Shelf.run("cluster", pid);
            assertThat(shown.out().lines())
                    .containsExactly(
                            "MEMBER  ADDRESS  ROLE         TERM  APPLIED  LAG",
                            "a       one:1    leader          3       80    0",
                            "b       two:2    unreachable     -        -    -",
                            "b: no answer");
            assertThat(shown.code()).isEqualTo(ExitCode.FOUND);
            assertThat(Shelf.run("cluster", pid, "health")).isEqualTo(new Shelf.Said(0, "healthy\n", ""));
            assertThat(Shelf.run("cluster", pid, "ready")).isEqualTo(new Shelf.Said(1, "not ready: it lags\n", ""));
            assertThat(Shelf.run("cluster", pid, "--json").out()).contains("\"role\":\"LEADER\"");
            assertThat(Shelf.run("cluster", pid, "add", "c=three:3").err()).contains("No add [c, three:3].");
            assertThat(Shelf.run("cluster", pid, "remove", "b").err()).contains("No remove [b].");
            assertThat(Shelf.run("cluster", pid, "lead", "b").err()).contains("No lead [b].");
            assertThat(Shelf.run("cluster", pid, "skip", 7).err()).contains("No skip [7].");
            assertThat(Shelf.run("cluster", pid, "backup").code()).isEqualTo(ExitCode.CANNOT);
            assertThat(Shelf.run("cluster", pid, "skip", "all").err()).contains("is not an action; allowed: health");
            assertThat(Shelf.run("cluster", pid, "--store", "other").err()).contains("--store: default.");
        } finally {
            program.destroyForcibly().waitFor();
        }
    }
}
