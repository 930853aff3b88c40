<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="raftlab: cat" tests="1" skipped="1" failures="0" errors="0" time="0.000">
    <testsuite name="3A" tests="1" skipped="1" errors="0" failures="0" time="0.000">
        <properties>
            <property name="submission" value="cat"/>
            <property name="state" value="graded"/>
            <property name="score" value="12"/>
            <property name="max-score" value="20"/>
            <property name="seed" value="0x0000000000005eed"/>
            <property name="digest" value="1424d3ed78b5b9e9"/>
            <property name="raftlab" value="0.1.4"/>
            <property name="adjustment" value="set to 12: oral"/>
        </properties>
        <testcase name="initial-election" classname="raftlab.3A" time="0.000">
            <properties>
                <property name="course-name" value="TestInitialElection3A"/>
                <property name="played" value="0"/>
                <property name="passed" value="0"/>
                <property name="failed" value="0"/>
                <property name="checks-met" value="0"/>
                <property name="checks-failed" value="0"/>
                <property name="checks-unknown" value="0"/>
                <property name="rule-errors" value="0"/>
                <property name="virtual-seconds" value="0.000000"/>
                <property name="rpcs" value="0"/>
                <property name="bytes" value="0"/>
                <property name="planned" value="1"/>
                <property name="score" value=""/>
                <property name="max-score" value="20"/>
                <property name="credit" value="share"/>
                <property name="state" value="open"/>
                <property name="visibility" value="visible"/>
                <property name="seeds" value="public"/>
            </properties>
            <skipped message="not graded: there are no sources: hand in the course&apos;s repository with its package `raft` in Go, or the crate&apos;s folder in Rust"/>
        </testcase>
    </testsuite>
</testsuites>
