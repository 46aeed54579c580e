package org.library;

import java.util.*;

public class Department {
    private final List<Employee> members = new ArrayList<>();

    public static class Employee {
        private Department department;
        private long salary;

        public long salary() { return salary; }
    }

    public void hire(long salary) {
        Employee hired = new Employee();
        hired.department = this;
        hired.salary = salary;
        members.add(hired);
    }

    public List<Employee> members() { return members; }
}
