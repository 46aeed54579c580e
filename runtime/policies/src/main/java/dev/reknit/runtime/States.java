package dev.reknit.runtime;

import dev.reknit.runtime.event.Event.ManyGuards;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.LazyBean;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of policies that outlives a plan: breakers, permits, windows. The state of a method lives
 * {@linkplain PerClass as long as its class}, and named state as long as the environment. Thread-safe.
 *
 * <p>A state is identified by its type, and either by a member of a class (the <i>bean</i>) or by a name alone.
 * There are two tables of states: one for policies, which a test can switch, and one for fields and stores. A method
 * also has a {@link MethodStatus}, which is in neither.
 *
 * @apiNote SPI, for authors of extensions.
 */
public final class States {
    /** A likely leak is reported each time the number of guards in one class reaches a multiple of this value. */
    private static final int MANY_GUARDS = 1_000;

    /** The states of fields and stores, which last as long as their objects. */
    private final Table ofFieldsAndStores;

    /** The states of policies, which {@link #switchTo} replaces. */
    private volatile Table ofPolicies;

    /** The statuses of methods, by class and member. */
    private final PerClass<Map<String, MethodStatus>> statuses;

    /**
     * The classes that have a state or status, since a {@link PerClass} cannot list them. A class is registered
     * whenever one of its maps is found empty.
     */
    private final List<WeakReference<Class<?>>> classes = new CopyOnWriteArrayList<>();

    /** A set of states. */
    static final class Table {
        private final PerClass<Map<Key, Object>> byClass;
        private final Map<Key, Object> byName = new ConcurrentHashMap<>();

        Table(boolean outlivesClasses) {
            byClass = maps(outlivesClasses);
        }
    }

    /** The name of a state within its class, or among named ones. */
    private record Key(String name, Class<?> type) {
        // Implemented by hand, because linking the generated record methods slows down the first call.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that && type == that.type && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return 31 * name.hashCode() + type.hashCode();
        }
    }

    /**
     * One state.
     *
     * @param bean the class; empty for named state
     * @param name the method, such as {@code fetch(String)}, or the name
     */
    public record Entry<S>(Optional<Class<?>> bean, String name, S state) {
        /** Returns the name for messages: {@code Mirror.fetch(String)}, or the name of a named state. */
        @Override
        public String toString() {
            return bean.map(type -> type.getName().substring(type.getName().lastIndexOf('.') + 1) + "." + name)
                    .orElse(name);
        }
    }

    /**
     * Creates an empty instance.
     *
     * @param outlivesClasses true for the system environment, whose states must not keep classes from being unloaded
     */
    States(boolean outlivesClasses) {
        ofFieldsAndStores = new Table(outlivesClasses);
        ofPolicies = new Table(outlivesClasses);
        statuses = maps(outlivesClasses);
    }

    private static <K, V> PerClass<Map<K, V>> maps(boolean outlivesClasses) {
        return new PerClass<>(outlivesClasses) {
            @Override
            protected Map<K, V> computeValue(Class<?> type) {
                return new ConcurrentHashMap<>();
            }
        };
    }

    // ---- the states of policies

    /** Returns the state of a method's policy, creating it on first use. */
    <S> S of(Class<?> bean, String method, Class<S> type, Supplier<S> make) {
        return computeIfAbsent(ofPolicies, bean, method, type, make);
    }

    /** Returns the state that policies share under a name, creating it on first use. */
    <S> S named(String name, Class<S> type, Supplier<S> make) {
        return type.cast(ofPolicies.byName.computeIfAbsent(new Key(name, type), _ -> make.get()));
    }

    /**
     * Returns a policy's state; stores the initial one if there is none.
     *
     * @param bean the class whose member has the state; null for named state
     */
    <S> S getOrPut(@Nullable Class<?> bean, String name, Class<S> type, S initial) {
        Map<Key, Object> states = bean == null ? ofPolicies.byName : ofPolicies.byClass.get(bean);
        if (bean != null && states.isEmpty()) {
            registerClass(bean);
        }
        return type.cast(Objects.requireNonNullElse(states.putIfAbsent(new Key(name, type), initial), initial));
    }

    /**
     * Replaces the breakers, limits and budgets for future plans, and returns the previous ones. Tests do that to keep
     * their state apart; see {@link Environment#switchParts}.
     */
    Table switchTo(Table next) {
        Table previous = ofPolicies;
        ofPolicies = next;
        return previous;
    }

    // ---- the states of fields and stores

    /** Returns the state of a field, creating it on first use. */
    public <S> S ofField(Site field, Class<S> type, Supplier<S> make) {
        return computeIfAbsent(ofFieldsAndStores, field.owner(), field.member(), type, make);
    }

    /** Replaces the named state of a store or the like. It is separate from the {@link #named} state of policies. */
    public <S> void replaceNamed(String name, Class<S> type, S state) {
        ofFieldsAndStores.byName.put(new Key(name, type), state);
    }

    /** Removes named state, unless it has been replaced. */
    public <S> void removeNamed(String name, Class<S> type, S state) {
        ofFieldsAndStores.byName.remove(new Key(name, type), state);
    }

    // ---- the statuses of methods

    /**
     * Returns the status of a method, creating it on first use. Statuses have their own map, because other states
     * request the status while they are being created.
     */
    MethodStatus method(Class<?> bean, Guarded method, Environment environment) {
        Map<String, MethodStatus> ofClass = statuses.get(bean);
        if (ofClass.isEmpty()) {
            registerClass(bean);
        }
        MethodStatus existing = ofClass.get(method.site().member());
        if (existing != null) {
            return existing;
        }
        MethodStatus created = new MethodStatus(bean, method, environment);
        MethodStatus stored =
                Objects.requireNonNullElse(ofClass.putIfAbsent(method.site().member(), created), created);
        // A class has few methods, but may create guards (policies around lambdas) under ever new names.
        if (ofClass.size() % MANY_GUARDS == 0 && method instanceof GuardedLambda) {
            environment.publish(new ManyGuards(method.site(), ofClass.size()));
        }
        return stored;
    }

    /**
     * Returns all methods that have had a plan.
     *
     * @hidden Internal; not part of the API.
     */
    public List<MethodStatus> methods() {
        List<MethodStatus> found = new ArrayList<>();
        for (WeakReference<Class<?>> each : classes) {
            Class<?> bean = each.get();
            if (bean != null) {
                found.addAll(statuses.get(bean).values());
            }
        }
        return found;
    }

    // ---- the states of both tables

    /** Discards all named states and those of a loader's classes, and returns the names of both. */
    synchronized Set<String> discard(ClassLoader loader) {
        Set<String> names = new HashSet<>();
        for (WeakReference<Class<?>> each : classes) {
            Class<?> bean = each.get();
            if (bean != null && bean.getClassLoader() == loader) {
                names.add(bean.getName());
                tables().forEach(table -> table.byClass.remove(bean));
                statuses.remove(bean);
                classes.remove(each);
            }
        }
        for (Table table : tables()) {
            table.byName.keySet().forEach(each -> names.add(each.name));
            table.byName.clear();
        }
        return names;
    }

    /** Discards the states of one method. */
    void discard(Site method) {
        for (Table table : tables()) {
            table.byClass.get(method.owner()).keySet().removeIf(each -> each.name.equals(method.member()));
        }
        statuses.get(method.owner()).remove(method.member());
    }

    /** Returns all states of a type and its subtypes. The states of classes precede the named states. */
    public <S> List<Entry<S>> all(Class<S> type) {
        return select((key, state) -> type.isAssignableFrom(key.type) ? type.cast(state) : null);
    }

    /** Passes on the states of a type with their names. Equal names of one kind of state get the package. */
    <S> void named(Class<S> type, BiConsumer<String, S> action) {
        Map<List<Object>, List<Entry<S>>> byName = new LinkedHashMap<>();
        for (Entry<S> each : all(type)) {
            byName.computeIfAbsent(List.of(each.state.getClass(), each.toString()), _ -> new ArrayList<>())
                    .add(each);
        }
        for (List<Entry<S>> namesakes : byName.values()) {
            for (Entry<S> each : namesakes) {
                boolean isAmbiguous = namesakes.size() > 1 && each.bean.isPresent();
                action.accept(isAmbiguous ? each.bean.get().getName() + "." + each.name : each.toString(), each.state);
            }
        }
    }

    /**
     * Returns the states with outstanding permits or leases.
     *
     * @hidden Internal; not part of the API.
     */
    public List<Entry<PermitSource>> leasing() {
        List<Entry<PermitSource>> found = new ArrayList<>();
        for (Entry<?> each : all(Object.class)) {
            if (each.state instanceof PermitSource permitSource && permitSource.leased() > 0) {
                found.add(new Entry<>(each.bean, each.name, permitSource));
            }
        }
        return found;
    }

    /**
     * Returns the states that JMX can show, creating those that are lazy. The states of classes precede the named
     * states.
     */
    public List<Entry<Managed>> managed() {
        return select((key, state) -> {
            Object resolved = state instanceof LazyBean lazy ? lazy.bean() : state;
            return resolved instanceof Managed managed ? managed : null;
        });
    }

    /** Returns the results of a function for all states, except for null results. */
    private <S> List<Entry<S>> select(BiFunction<Key, Object, @Nullable S> selector) {
        List<Entry<S>> found = new ArrayList<>();
        for (WeakReference<Class<?>> each : classes) {
            Class<?> bean = each.get();
            if (bean != null) {
                tables().forEach(table -> collect(Optional.of(bean), table.byClass.get(bean), selector, found));
            }
        }
        tables().forEach(table -> collect(Optional.empty(), table.byName, selector, found));
        return found;
    }

    private static <S> void collect(
            Optional<Class<?>> bean,
            Map<Key, Object> states,
            BiFunction<Key, Object, @Nullable S> selector,
            List<Entry<S>> into) {
        states.forEach((key, state) -> {
            S selected = selector.apply(key, state);
            if (selected != null) {
                into.add(new Entry<>(bean, key.name, selected));
            }
        });
    }

    private List<Table> tables() {
        return List.of(ofPolicies, ofFieldsAndStores);
    }

    private <S> S computeIfAbsent(Table table, Class<?> bean, String member, Class<S> type, Supplier<S> make) {
        Map<Key, Object> states = table.byClass.get(bean);
        if (states.isEmpty()) {
            registerClass(bean);
        }
        return type.cast(states.computeIfAbsent(new Key(member, type), _ -> make.get()));
    }

    /** Adds a class to {@link #classes} unless it is there, and drops the unloaded classes that the search passes. */
    private synchronized void registerClass(Class<?> bean) {
        for (WeakReference<Class<?>> each : classes) {
            if (each.refersTo(bean)) {
                return;
            } else if (each.refersTo(null)) {
                classes.remove(each);
            }
        }
        classes.add(new WeakReference<>(bean));
    }
}
