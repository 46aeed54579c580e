package dev.reknit.runtime.internal;

/** Policy state whose management bean is created when beans are first listed. */
public interface LazyBean {
    /** Returns the bean, which is a {@code Managed}; always the same object. */
    Object bean();
}
