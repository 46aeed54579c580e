package dev.reknit.cli.process;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import dev.reknit.cli.exit.CannotException;
import dev.reknit.runtime.durable.StoreMXBean;
import dev.reknit.runtime.internal.AttachTarget;
import dev.reknit.runtime.jmx.ReknitMXBean;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.workflow.internal.operator.WorkflowsMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.management.Attribute;
import javax.management.JMException;
import javax.management.JMX;
import javax.management.MBeanServerConnection;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.jspecify.annotations.Nullable;

/** A connection to a running application through its local JMX connector, which is started if necessary. */
public final class LiveProcess implements AutoCloseable {
    private static final String COUNTING = "CountingSuccesses";

    private final long pid;
    private final JMXConnector connector;

    private LiveProcess(long pid, JMXConnector connector) {
        this.pid = pid;
        this.connector = connector;
    }

    /**
     * Connects to a JVM of the same user on this machine. Its data is therefore trusted. A process that is not a JVM is
     * rejected, and gets no signal.
     */
    @SuppressWarnings("BanJNDI")
    public static LiveProcess of(long pid) throws IOException {
        try {
            String id = Long.toString(pid);
            AttachTarget.requireJvm(pid, () -> VirtualMachine.list().stream().anyMatch(each -> id.equals(each.id())));
            VirtualMachine machine = VirtualMachine.attach(id);
            try {
                String address = machine.startLocalManagementAgent();
                return new LiveProcess(pid, JMXConnectorFactory.connect(new JMXServiceURL(address)));
            } finally {
                machine.detach();
            }
        } catch (AttachNotSupportedException | IOException e) {
            throw new CannotException("Cannot attach to process " + pid + ": " + e.getMessage()
                    + ". It has to be a running JVM of the same user on this machine.");
        }
    }

    /**
     * Returns attributes of the beans of a type, by {@linkplain BeanSubjects subject}.
     *
     * @param attributes the attributes to read; a value is empty if it cannot be read, as when its bean has just gone
     */
    public Map<String, List<String>> beans(String type, String... attributes) throws IOException {
        Map<String, List<String>> beans = new TreeMap<>();
        MBeanServerConnection connection = connector.getMBeanServerConnection();
        for (Map.Entry<String, ObjectName> each : BeanSubjects.of(named(connection, "dev.reknit:type=" + type + ",*"))
                .entrySet()) {
            List<String> values = new ArrayList<>();
            for (String attribute : attributes) {
                values.add(read(connection, each.getValue(), attribute));
            }
            beans.put(each.getKey(), values);
        }
        return beans;
    }

    /** Returns the whole status as JSON; empty if the application has not registered its beans. */
    public String program() throws IOException {
        MBeanServerConnection connection = connector.getMBeanServerConnection();
        for (ObjectName each : named(connection, "dev.reknit:type=Runtime,*")) {
            return read(connection, each, "Program");
        }
        return "";
    }

    /** Returns the failure statistics of methods and pool members. */
    public List<Lifetimes> lifetimes(@Nullable Long lastMinutes) throws IOException {
        MBeanServerConnection connection = connector.getMBeanServerConnection();
        List<Lifetimes> found = new ArrayList<>();
        for (ObjectName each : named(connection, "dev.reknit:type=Runtime,*")) {
            ReknitMXBean runtime = JMX.newMXBeanProxy(connection, each, ReknitMXBean.class);
            (lastMinutes == null ? runtime.getLifetimes() : runtime.lifetimesOfLast(lastMinutes))
                    .forEach((subject, seen) -> found.add(
                            new Lifetimes(subject, seen[0], seen[1], seen[2], seen[3], (int) seen[4], (int) seen[5])));
        }
        found.sort(Comparator.comparing(Lifetimes::subject));
        return found;
    }

    /**
     * Calls an operation of a bean.
     *
     * @param subject the bean's label, as {@link #beans} returns it
     */
    public void operate(String type, String subject, String operation) throws IOException {
        MBeanServerConnection connection = connector.getMBeanServerConnection();
        Map<String, ObjectName> beans = BeanSubjects.of(named(connection, "dev.reknit:type=" + type + ",*"));
        ObjectName bean = beans.get(subject);
        if (bean == null) {
            throw new CannotException("Process " + pid + " has no " + type + " " + subject + ". "
                    + (beans.isEmpty() ? "It has none" : "It has: " + String.join(", ", beans.keySet())) + ".");
        }
        try {
            connection.invoke(bean, operation, new Object[0], new String[0]);
        } catch (JMException failure) {
            throw new CannotException("Process " + pid + " failed to run the command: " + failure.getMessage());
        }
    }

    /**
     * Enables or disables the counting of calls that succeed at their first attempt.
     *
     * @return whether the setting has changed
     */
    public boolean countSuccesses(boolean on) throws IOException {
        MBeanServerConnection connection = connector.getMBeanServerConnection();
        for (ObjectName each : named(connection, "dev.reknit:type=Runtime,*")) {
            if (!read(connection, each, COUNTING).equals(Boolean.toString(on))) {
                try {
                    connection.setAttribute(each, new Attribute(COUNTING, on));
                    return true;
                } catch (JMException | RuntimeException gone) {
                    return false;
                }
            }
        }
        return false;
    }

    /** Returns the number of the latest event, followed by one line for each event after the given number. */
    public List<String> eventsAfter(long number) throws IOException {
        MBeanServerConnection connection = connector.getMBeanServerConnection();
        for (ObjectName each : named(connection, "dev.reknit:type=Runtime,*")) {
            try {
                Object lines = connection.invoke(
                        each, "eventsAfter", new Object[] {number}, new String[] {long.class.getName()});
                return List.of((String[]) lines);
            } catch (JMException | RuntimeException gone) {
                break;
            }
        }
        throw new CannotException(
                "Process " + pid + " publishes no events. It needs a guarded method that was called.");
    }

    private static Set<ObjectName> named(MBeanServerConnection connection, String pattern) throws IOException {
        try {
            return connection.queryNames(new ObjectName(pattern), null);
        } catch (MalformedObjectNameException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String read(MBeanServerConnection connection, ObjectName bean, String attribute) throws IOException {
        try {
            Object value = connection.getAttribute(bean, attribute);
            return value instanceof Object[] several
                    ? Arrays.stream(several).map(String::valueOf).collect(Collectors.joining(", "))
                    : String.valueOf(value);
        } catch (JMException | RuntimeException missing) {
            return "";
        }
    }

    public Map<String, String> systemProperties() throws IOException {
        return ManagementFactory.getPlatformMXBean(connector.getMBeanServerConnection(), RuntimeMXBean.class)
                .getSystemProperties();
    }

    /** Returns the application's stores by name, and throws if it has none. */
    public Map<String, StoreMXBean> stores() throws IOException {
        Map<String, StoreMXBean> stores = storesIfAny();
        if (stores.isEmpty()) {
            throw new CannotException("Process " + pid + " has no store of durable objects open.");
        }
        return stores;
    }

    /** As {@link #stores}, but empty if there is none. */
    public Map<String, StoreMXBean> storesIfAny() throws IOException {
        return proxies("Store", StoreMXBean.class);
    }

    /** Returns the workflow runs by store. */
    public Map<String, WorkflowsMXBean> workflows() throws IOException {
        return proxies("Workflows", WorkflowsMXBean.class);
    }

    /** Returns proxies for the beans of a type, by subject. */
    public <T> Map<String, T> proxies(String type, Class<T> beanInterface) throws IOException {
        Map<String, T> beans = new TreeMap<>();
        MBeanServerConnection connection = connector.getMBeanServerConnection();
        BeanSubjects.of(named(connection, "dev.reknit:type=" + type + ",*"))
                .forEach((name, bean) -> beans.put(name, JMX.newMXBeanProxy(connection, bean, beanInterface)));
        return beans;
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
