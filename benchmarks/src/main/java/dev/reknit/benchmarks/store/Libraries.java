package dev.reknit.benchmarks.store;

import com.esotericsoftware.kryo.util.DefaultInstantiatorStrategy;
import java.util.HashMap;
import org.objenesis.strategy.StdInstantiatorStrategy;

/** Serialization libraries, with the classes registered as their documentation recommends. */
final class Libraries {
    private Libraries() {}

    /** Returns Kryo without reference tracking, which is faster if no object is shared. */
    static com.esotericsoftware.kryo.Kryo kryo() {
        com.esotericsoftware.kryo.Kryo kryo = new com.esotericsoftware.kryo.Kryo();
        kryo.setInstantiatorStrategy(new DefaultInstantiatorStrategy(new StdInstantiatorStrategy()));
        kryo.register(HashMap.class);
        kryo.register(Parcel.class);
        kryo.register(Object[].class);
        return kryo;
    }

    /**
     * Returns Fory without reference tracking. Its memory limit is raised, since the default rejects maps of ten
     * million entries.
     */
    static org.apache.fory.Fory fory() {
        org.apache.fory.Fory fory = org.apache.fory.Fory.builder()
                .requireClassRegistration(true)
                .withMaxGraphMemoryBytes(Runtime.getRuntime().maxMemory())
                .build();
        fory.register(Parcel.class);
        return fory;
    }
}
