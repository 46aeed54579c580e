package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.ElementsSerializer.Basis;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.collections.ViewAccess;
import java.math.MathContext;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The serializers of classes, network addresses and properties. None of them queries a name service. */
final class OtherValues {
    static final Map<Class<?>, Serializer> ALL = new HashMap<>();

    static {
        Values.text(ALL, MathContext.class, MathContext.class.getName(), MathContext::new);
        Values.text(ALL, URL.class, URL.class.getName(), OtherValues::url);
        ALL.put(
                Class.class,
                BuiltIn.<Class<?>>value(
                        Class.class,
                        Class.class.getName(),
                        "=name Ljava/lang/String;",
                        OtherValues::write,
                        from -> from.classNamed(from.takeText())));
        for (Class<?> each : List.of(Inet4Address.class, Inet6Address.class)) {
            ALL.put(
                    each,
                    BuiltIn.<InetAddress>value(
                            each,
                            each.getName(),
                            "=host Ljava/lang/String;\n=bytes Ljava/lang/String;\n=scope I",
                            OtherValues::write,
                            OtherValues::address));
        }
        ALL.put(
                InetSocketAddress.class,
                BuiltIn.<InetSocketAddress>value(
                        InetSocketAddress.class,
                        InetSocketAddress.class.getName(),
                        "=hostOrAddress Ljava/lang/Object;\n=port I",
                        (socket, to) -> {
                            to.putReference(socket.isUnresolved() ? socket.getHostString() : socket.getAddress());
                            to.putInt(socket.getPort());
                        },
                        OtherValues::socketAddress));
        ALL.put(
                Properties.class,
                EntriesSerializer.<Properties>of(
                        Properties.class,
                        Properties.class.getName(),
                        new Basis<>(
                                "=defaults Ljava/util/Properties;",
                                (properties, to) -> to.putReference(defaults(properties)),
                                (from, size) -> new Properties((Properties) from.takeReference()))));
    }

    private OtherValues() {}

    @SuppressWarnings("deprecation") // URI.toURL rejects stored URLs that the constructor accepts.
    private static URL url(String text) {
        try {
            return new URL(text);
        } catch (MalformedURLException unknown) {
            throw new StateReadException(
                    "The saved state has a URL of the protocol " + text.substring(0, Math.max(0, text.indexOf(':')))
                            + ", which has no handler in this JVM. Register the handler before the object is constructed.");
        }
    }

    private static void write(Class<?> type, StateWriter to) {
        if (type.isHidden() || type.isAnonymousClass() || type.isLocalClass()) {
            throw to.refusal("the class " + type.getName() + ", whose name is not stable: use a named class");
        }
        to.putText(type.getName());
    }

    private static void write(InetAddress address, StateWriter to) {
        String text = address.toString(); // The only method that returns the host name without looking it up.
        to.putText(text.substring(0, text.lastIndexOf('/')));
        to.putText(HexFormat.of().formatHex(address.getAddress()));
        to.putInt(address instanceof Inet6Address six && six.getScopeId() != 0 ? six.getScopeId() : -1);
    }

    private static InetAddress address(StateReader from) {
        String name = from.takeText();
        String host = name.isEmpty() ? null : name;
        try {
            byte[] bytes = HexFormat.of().parseHex(from.takeText());
            int scope = from.takeInt();
            return bytes.length == 4
                    ? InetAddress.getByAddress(host, bytes)
                    : Inet6Address.getByAddress(host, bytes, scope);
        } catch (UnknownHostException | IllegalArgumentException invalid) {
            throw from.damaged("an invalid IP address");
        }
    }

    private static InetSocketAddress socketAddress(StateReader from) {
        Object host = from.takeReference();
        return host instanceof InetAddress address
                ? new InetSocketAddress(address, from.takeInt())
                : InetSocketAddress.createUnresolved(String.valueOf(host), from.takeInt());
    }

    /** Returns the defaults, which only the serialized form reveals; null if there are none. */
    private static @Nullable Object defaults(Properties properties) {
        Properties empty = (Properties) properties.clone();
        empty.clear();
        return ViewAccess.by(empty).stream()
                .filter(Properties.class::isInstance)
                .findFirst()
                .orElse(null);
    }
}
