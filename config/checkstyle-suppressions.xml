<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN" "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<!-- Printing is what a command line, its samples and a test's progress are for. -->
<suppressions>
  <suppress checks="RegexpSingleline" files="[\\/](cli|samples|perf|release)[\\/]"/>
  <suppress checks="RegexpSingleline" files="[\\/]target[\\/]"/>
  <!-- Reports and tests name the type of a file system. -->
  <suppress id="mountTable" files="[\\/](perf|test)[\\/]"/>
  <suppress id="testProcess" files="[\\/](src[\\/]main|system-tests[\\/]data)[\\/]"/>
</suppressions>
